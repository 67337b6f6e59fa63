// Compiles a user's folder into a module. source_folder.hpp finds the protocol, build_options.hpp says how to compile
// it, and diagnostics.hpp reduces a failed build to the rule that the protocol breaks.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "modules/compiled/build_options.hpp"

namespace parley::modules {

// The module for --source: `source` itself if it is one, else the folder's, compiled unless it is in the cache.
// `optimize` adds the specialised hot loops. Throws InputError, EnvironmentError and BuildInterrupted.
std::filesystem::path module_of_source(const std::filesystem::path& source, bool optimize);
std::filesystem::path module_of_source(const std::filesystem::path& source, const BuildOptions& options);

// The same for its probe (probes.hpp). That of NAME.so is NAME.probe.so, which need not exist.
std::filesystem::path probe_of_source(const std::filesystem::path& source, const BuildOptions& options = {});

// Writes compile_commands.json into the folder, which need not compile, and returns that file.
std::filesystem::path write_compile_commands(const std::filesystem::path& source);

// The compiler and its flags for the files of that folder, without a precompiled header.
std::vector<std::string> compile_command_of(const std::filesystem::path& source);

// Equal for modules of equal code. For one compiled from a folder it comes from the cache's digests of its inputs,
// because the file itself holds their paths.
std::string digest_of_module(const std::filesystem::path& file);

}  // namespace parley::modules
