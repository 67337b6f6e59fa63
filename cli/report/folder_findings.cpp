#include "cli/report/folder_findings.hpp"

#include <map>

#include "experiment/kept_files.hpp"
#include "targets/kinds.hpp"

namespace parley::cli {

std::vector<PageLink> findings_of_folder(const std::filesystem::path& folder) {
  std::map<std::filesystem::path, std::filesystem::path> by_stem;
  for (const std::filesystem::path& path : experiment::findings_below(folder, "")) {
    const std::string stem = targets::stem_of_finding(path);
    if (stem.empty()) continue;
    std::filesystem::path& shown = by_stem.try_emplace(stem, path).first->second;
    for (const char* view : {".svg", ".html"})
      if (std::filesystem::exists(stem + view)) shown = stem + view;
  }
  std::vector<PageLink> findings;
  findings.reserve(by_stem.size());
  for (const auto& [stem, shown] : by_stem)
    findings.push_back({stem.lexically_relative(folder), shown.lexically_relative(folder)});
  return findings;
}

}  // namespace parley::cli
