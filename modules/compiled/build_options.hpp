// How a user's folder is compiled: what the command line asks for, and the folder's parley_build.json.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace parley::modules {

struct BuildOptions {
  bool optimize = false;  // adds the specialised hot loops
  bool debug = false;
  bool sanitize = false;
};

struct Dependencies {
  std::vector<std::string> compile_flags;
  std::vector<std::string> link_flags;
  std::vector<std::filesystem::path> library_files;
  std::vector<std::string> library_names;  // which the linker looks for
};

// None if the folder has no parley_build.json. Throws InputError.
Dependencies read_dependencies(const std::filesystem::path& folder);

// The library files, and the static libraries that the names may stand for.
std::vector<std::filesystem::path> library_files_of(const Dependencies& dependencies, const std::string& compiler);

}  // namespace parley::modules
