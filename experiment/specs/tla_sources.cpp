#include "experiment/specs/tla_sources.hpp"

#include <algorithm>

#include "experiment/specs/tla_modules.hpp"
#include "support/text_file.hpp"

namespace parley::specs {

const SourceModule& load_source(const std::string& name, std::span<const std::string> folders, SourceModules& all) {
  const auto [entry, is_new] = all.try_emplace(name);
  SourceModule& source = entry->second;
  const auto file_in = [&](const std::string& folder) { return std::filesystem::path(folder) / (name + ".tla"); };
  const auto folder = std::ranges::find_if(folders, [&](const std::string& one) { return exists(file_in(one)); });
  if (!is_new || folder == folders.end()) return source;
  source.file = file_in(*folder);
  source.text = support::read_text_file(source.file, kMostModuleMib);
  const TlaOutline outline = outline_of_module(source.text);
  source.variables.insert(outline.variables.begin(), outline.variables.end());
  for (const std::string& other : outline.extended)
    source.variables.merge(std::set(load_source(other, folders, all).variables));
  for (const std::string& other : outline.instantiated) load_source(other, folders, all);
  return source;
}

}  // namespace parley::specs
