// TLC has one table for the names of all modules, so a variable fails if any module that it loads has an operator of
// that name. INSTANCE could hide the variable, but TLC would then skip the module's assumptions.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "targets/mappings/tla_sources.hpp"

namespace parley::mappings {

// The new texts, by file, of those modules that use such a variable of the module `root`, from which they were loaded.
// Lines and columns stay as they are, since indentation has a meaning in TLA+.
std::map<std::filesystem::path, std::string> rename_loaded_variables(const std::string& root,
                                                                     const SourceModules& loaded);

}  // namespace parley::mappings
