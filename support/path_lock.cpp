#include "support/path_lock.hpp"

#include <cerrno>
#include <charconv>
#include <csignal>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "support/error.hpp"

namespace parley::support {

PathLock::PathLock(const std::filesystem::path& path, const std::string& refusal)
    : descriptor_(open(path.c_str(), O_RDONLY | O_CLOEXEC)) {
  if (descriptor_ < 0 || flock(descriptor_, LOCK_EX | LOCK_NB) == 0) return;
  close(descriptor_);
  throw EnvironmentError(refusal);
}

PathLock::~PathLock() {
  if (descriptor_ >= 0) close(descriptor_);
}

bool PathLock::is_held(const std::filesystem::path& path) {
  const int descriptor = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return false;
  const bool held = flock(descriptor, LOCK_EX | LOCK_NB) != 0;
  close(descriptor);
  return held;
}

bool is_left_behind(const std::filesystem::path& path) {
  const std::string name = path.filename().string();
  if (!name.starts_with(kOwnedName)) return false;
  pid_t owner = 0;
  const char* const end = name.data() + name.size();
  const auto [rest, wrong] = std::from_chars(name.data() + kOwnedName.size(), end, owner);
  if (wrong != std::errc() || rest != end || owner <= 0) return false;
  const bool is_other = owner != getpid();  // else it had our number before us
  if (is_other && (::kill(owner, 0) == 0 || errno != ESRCH)) return false;
  return !PathLock::is_held(path);  // by a process of another container, which has numbers of its own
}

}  // namespace parley::support
