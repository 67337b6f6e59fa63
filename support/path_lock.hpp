// What one running program has for itself, and what is left of programs that were killed.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace parley::support {

// A file or folder that one running program has for itself.
class PathLock {
 public:
  // Throws EnvironmentError with `refusal` when another has it.
  PathLock(const std::filesystem::path& path, const std::string& refusal);
  ~PathLock();
  PathLock(const PathLock&) = delete;
  PathLock& operator=(const PathLock&) = delete;

  // Whether some process has it; false where there is no such path.
  static bool is_held(const std::filesystem::path& path);

 private:
  int descriptor_ = -1;
};

// What a program makes outside of its folders has this name with its number behind, and is locked by it.
inline constexpr std::string_view kOwnedName = "parley-";

// Whether `path` has such a name, and nobody has the number or the lock.
bool is_left_behind(const std::filesystem::path& path);

}  // namespace parley::support
