#include "cli/report/folder_findings.hpp"

#include <fstream>
#include <map>

#include "cli/verbs/first_order_run.hpp"
#include "cli/verbs/run_study.hpp"
#include "experiment/kept_files.hpp"
#include "support/lenient_json.hpp"

namespace parley::cli {
namespace {

struct FindingFormat {
  std::string_view ending;
  bool (*is_finding)(const std::string& file, const std::string& stem);
};

bool always_a_finding(const std::string& /*file*/, const std::string& /*stem*/) {
  return true;
}

bool is_named_as_finding(const std::string& /*file*/, const std::string& stem) {
  return std::filesystem::path(stem).filename().string().find("-counterexample") != std::string::npos;
}

bool records_violation(const std::string& file, const std::string& stem) {
  std::string header;
  std::getline(std::ifstream(file), header);
  return is_named_as_finding(file, stem) ||
         !support::text_or_empty(nlohmann::json::parse(header, nullptr, false), "violation").empty();
}

bool records_property(const std::string& file, const std::string& /*stem*/) {
  return !support::text_or_empty(nlohmann::json::parse(std::ifstream(file), nullptr, false), "property").empty();
}

// `export` writes such files too, beside their traces or without a page.
bool is_run_of_verify(const std::string& /*file*/, const std::string& stem) {
  return std::filesystem::exists(stem + ".html") && !std::filesystem::exists(stem + ".trace.jsonl");
}

constexpr FindingFormat kFindingFormats[] = {
    {".trace.jsonl", records_violation},      {kModelRunSuffix, always_a_finding},
    {kFirstOrderRunSuffix, always_a_finding}, {kStudyCaseSuffix, always_a_finding},
    {".faults.json", records_property},       {".itf.json", is_run_of_verify},
    {".history.jsonl", is_named_as_finding},  {".html", is_named_as_finding}};

}  // namespace

std::vector<PageLink> findings_of_folder(const std::filesystem::path& folder) {
  std::map<std::filesystem::path, std::filesystem::path> by_stem;
  for (const std::filesystem::path& path : findings_below(folder, "")) {
    const std::string& file = path.native();
    for (const FindingFormat& format : kFindingFormats) {
      if (!file.ends_with(format.ending) || !is_regular_file(path)) continue;
      const std::string stem = file.substr(0, file.size() - format.ending.size());
      if (!format.is_finding(file, stem)) continue;
      std::filesystem::path& shown = by_stem.try_emplace(stem, path).first->second;
      for (const char* view : {".svg", ".html"})
        if (std::filesystem::exists(stem + view)) shown = stem + view;
    }
  }
  std::vector<PageLink> findings;
  findings.reserve(by_stem.size());
  for (const auto& [stem, shown] : by_stem)
    findings.push_back({stem.lexically_relative(folder), shown.lexically_relative(folder)});
  return findings;
}

}  // namespace parley::cli
