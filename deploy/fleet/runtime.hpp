// What lets this program run on a host that has none of its libraries, or another C library.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace parley::deploy::hosts {

// The dynamic loader and all libraries that it has loaded, by the names under which it looks for them.
std::map<std::string, std::filesystem::path> loaded_libraries();

// The ELF program, changed to take its loader from the working folder. Running the loader as a command instead would
// make it /proc/self/exe, by which nodes are started. Throws EnvironmentError.
std::string with_own_loader(std::string program);

}  // namespace parley::deploy::hosts
