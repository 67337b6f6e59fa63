#include "targets/mappings/tla_sources.hpp"

#include "support/text_file.hpp"
#include "targets/mappings/tla_modules.hpp"

namespace parley::mappings {

const SourceModule& load_source(const std::string& name, std::span<const std::string> folders, SourceModules& all) {
  const auto read = [&](const std::string& wanted) -> SourceModule {
    for (const std::string& folder : folders)
      if (const auto file = std::filesystem::path(folder) / (wanted + ".tla"); exists(file))
        return {file, support::read_text_file(file, kMostModuleMib), {}};
    return {};
  };
  return gather_source(name, read, all);
}

const SourceModule& gather_source(const std::string& name, const ReadModule& read, SourceModules& all) {
  const auto [entry, is_new] = all.try_emplace(name);
  SourceModule& source = entry->second;
  if (!is_new) return source;
  source = read(name);
  const TlaOutline outline = outline_of_module(source.text);
  source.variables.insert(outline.variables.begin(), outline.variables.end());
  for (const std::string& other : outline.extended)
    source.variables.merge(std::set(gather_source(other, read, all).variables));
  for (const std::string& other : outline.instantiated) gather_source(other, read, all);
  return source;
}

}  // namespace parley::mappings
