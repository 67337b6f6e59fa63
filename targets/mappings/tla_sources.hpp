// Reads a user's TLA+ module with all that it extends or instantiates.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>

namespace parley::mappings {

struct SourceModule {
  std::filesystem::path file;
  std::string text;
  std::set<std::string> variables;  // with those of the modules that it extends
};
using SourceModules = std::map<std::string, SourceModule>;

// A module that is in none of the folders stays empty.
const SourceModule& load_source(const std::string& name, std::span<const std::string> folders, SourceModules& all);

// The same for modules whose file and text `read` gives. It is called once for each name.
using ReadModule = std::function<SourceModule(const std::string& name)>;
const SourceModule& gather_source(const std::string& name, const ReadModule& read, SourceModules& all);

}  // namespace parley::mappings
