// Where this copy of Parley keeps its modules, headers and templates. The build writes parley.json beside the library;
// relative paths in it keep an installation relocatable.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace parley::modules {

struct Installation {
  std::filesystem::path library;
  std::filesystem::path modules;
  std::filesystem::path data;                   // holds models/ and examples/
  std::vector<std::filesystem::path> includes;  // Parley's own headers first
  std::vector<std::string> compiler;            // the program, then the flags that a module must share with the library
  std::vector<std::string> build;               // in a build tree: builds the targets appended to it; else empty
  std::vector<std::string> protocols;
  std::vector<std::string> studies;
  // For each folder of built-in protocol code, the static libraries that its users link.
  std::map<std::string, std::vector<std::string>> libraries;
  bool builds_studies = true;
};

// Throws InputError if the installation is damaged.
const Installation& installation();

// The file of a built-in module. In a build tree, builds it first if it is missing or older than the program.
std::filesystem::path built_in_module(const std::string& name);
// The same for a static library of Installation::libraries.
// It does not exist unless Parley was built with GCC.
std::filesystem::path built_in_probe(const std::string& name);
std::filesystem::path built_in_library(const std::string& name);

// Whether this one of Installation::studies is at hand. They are an option of the build, and a package of their own.
bool has_study(const std::string& name);

// Changes whenever the file is rebuilt or replaced.
std::string file_identity(const std::filesystem::path& file);

// A line on standard error about a build that the user waits for. Silent after silence_build_notes().
void note_build(const std::string& text);
void silence_build_notes();

}  // namespace parley::modules
