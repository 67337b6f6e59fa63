#include "explain/views/code_view.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "support/counted.hpp"

namespace parley::explain {
namespace {

constexpr std::size_t kMaxItems = 16;  // lines under one label of a step

std::string quoted_line(const explain::CodeReport& code, const explain::Suspect& suspect) {
  const explain::SourceFunction& function = code.functions[suspect.function];
  const std::string& line = function.lines[suspect.line - function.first];
  return line.substr(std::min(line.find_first_not_of(' '), line.size()));
}

std::string evidence_against(const explain::CodeReport& code, const explain::Suspect& suspect) {
  if (!suspect.clue.empty()) return suspect.clue;
  if (suspect.is_earlier_check) return "this test ran before the failure, and shares names with the failing line";
  if (suspect.failing == 0) return "the handler failed at or near this line";
  if (code.passing == 0) return fmt::format("a guess from its role: none of {} similar runs passes", code.failing);
  if (suspect.passing == code.passing) return "a guess from its role: passing runs take this path too";
  return fmt::format("this path is taken{} in {} of {} failing and {} of {} passing runs",
                     suspect.condition.empty() ? "" : " with " + suspect.condition, suspect.failing, code.failing,
                     suspect.passing, code.passing);
}

// As in "12-14,17".
std::string line_ranges(const std::set<std::uint32_t>& lines) {
  std::string text;
  for (const std::uint32_t line : lines) {
    const bool continues = lines.contains(line - 1);
    if (!continues || !lines.contains(line + 1)) text += (continues ? "-" : ",") + std::to_string(line);
  }
  return text.substr(1);
}

std::vector<std::string> path_lines(const explain::CodeReport& code, const explain::CodePath& path) {
  constexpr std::size_t kColumns = 90;
  std::vector<std::string> lines;
  std::string_view file;
  for (const auto& [index, ran] : path) {
    const explain::SourceFunction& function = code.functions[index];
    const std::string item = line_ranges(ran) + " " + function.name;
    if (std::exchange(file, function.file) != function.file || lines.back().size() + item.size() > kColumns) {
      lines.push_back(function.file + ":" + item);
    } else {
      lines.back() += "; " + item;
    }
  }
  return lines;
}

// The step's functions: its suspects first, and then those whose lines the other steps run least.
std::vector<std::size_t> most_telling_first(const explain::CodeReport& code, std::size_t step) {
  const explain::CodePath& path = code.paths[code.path_of[step]];
  std::map<std::size_t, double> weights;
  for (const auto& [function, ran] : path) {
    std::map<std::uint32_t, std::size_t> paths_with;
    for (const explain::CodePath& other : code.paths)
      if (const auto found = other.find(function); found != other.end())
        for (const std::uint32_t line : found->second) ++paths_with[line];
    for (const std::uint32_t line : ran) weights[function] += 1.0 / static_cast<double>(paths_with[line]);
  }
  std::vector<std::size_t> functions;
  for (const auto& [function, ran] : path) functions.push_back(function);
  std::ranges::stable_sort(functions, std::greater{}, [&](std::size_t function) {
    const auto is_here = [&](const explain::Suspect& one) { return one.function == function && one.step == step; };
    return std::pair(std::ranges::any_of(code.suspects, is_here), weights[function]);
  });
  return functions;
}

// A step of a library runs a hundred functions, and most are accessors.
std::vector<std::string> lines_that_ran(const explain::CodeReport& code, std::size_t step) {
  if (step >= code.path_of.size()) return {};
  const explain::CodePath& path = code.paths[code.path_of[step]];
  if (std::vector<std::string> all = path_lines(code, path); all.size() <= kMaxItems) return all;
  explain::CodePath kept;
  std::vector<std::string> lines;
  for (const std::size_t function : most_telling_first(code, step)) {
    kept.emplace(function, path.at(function));
    std::vector<std::string> longer = path_lines(code, kept);
    if (longer.size() >= kMaxItems) break;
    lines = std::move(longer);
  }
  lines.push_back("and " + counted(path.size() - kept.size() + 1, "more function"));
  return lines;
}

void add_shown_step(const explain::CodeReport& code, const explain::ShownStep& shown, std::vector<std::string>& lines) {
  const auto add = [&](std::string_view label, const std::vector<std::string>& items) {
    for (std::size_t at = 0; at < items.size() && at < kMaxItems; ++at)
      lines.push_back(fmt::format("{:16}{:8}{}", "", at == 0 ? label : "", items[at]));
    if (items.size() > kMaxItems) lines.push_back(fmt::format("{:24}and {} more", "", items.size() - kMaxItems));
  };
  lines.push_back(fmt::format("    {:<10}{}", fmt::format("step {} ", shown.step), shown.event));
  add("runs", lines_that_ran(code, shown.step));
  if (const auto logged = code.logs.find(shown.step); logged != code.logs.end()) add("logs", logged->second);
  std::vector<std::string> changes(shown.changes.size());
  std::ranges::transform(shown.changes, changes.begin(), [](const auto& change) { return traces::to_line(change); });
  add("changes", changes);
  add("emits", shown.outputs);
}

}  // namespace

void add_code_lines(const explain::CodeReport& code, std::vector<std::string>& lines) {
  constexpr std::size_t kMaxSuspects = 3;
  if (!code.shown.empty()) lines.emplace_back("  Key steps:");
  for (const explain::ShownStep& shown : code.shown) add_shown_step(code, shown, lines);
  if (!code.suspects.empty()) lines.emplace_back("  Suspect lines:");
  for (std::size_t rank = 0; rank < code.suspects.size() && rank < kMaxSuspects; ++rank) {
    const explain::Suspect& suspect = code.suspects[rank];
    const explain::SourceFunction& function = code.functions[suspect.function];
    lines.push_back(fmt::format("    {}. {}:{} in {}, step {}", rank + 1, function.file, suspect.line, function.name,
                                suspect.step));
    lines.push_back("         " + quoted_line(code, suspect));
    lines.push_back("       " + evidence_against(code, suspect));
  }
  if (!code.note.empty()) lines.push_back("  No line coverage: " + code.note);
}

void add_suspects(const explain::CodeReport& code, nlohmann::json& explanation) {
  std::set<std::size_t> ran;
  for (const explain::CodePath& path : code.paths)
    for (const auto& [function, lines] : path) ran.insert(function);
  if (!ran.empty()) explanation["functions_run"] = ran.size();
  nlohmann::json& list = explanation["suspects"] = nlohmann::json::array();
  for (const explain::Suspect& suspect : code.suspects) {
    const explain::SourceFunction& function = code.functions[suspect.function];
    list.push_back({{"file", function.file},
                    {"line", suspect.line},
                    {"text", quoted_line(code, suspect)},
                    {"function", function.name},
                    {"function_lines", {function.first, function.first + function.lines.size() - 1}},
                    {"step", suspect.step},
                    {"evidence", evidence_against(code, suspect)}});
  }
}

// A page is passed around, so it holds only the functions that ran.
void add_sources(const explain::CodeReport& code, nlohmann::json& page) {
  for (const explain::CodePath& path : code.paths) {
    nlohmann::json entries = nlohmann::json::array();
    for (const auto& [index, ran] : path) {
      nlohmann::json& entry = entries.emplace_back(ran);
      entry.insert(entry.begin(), index);
      const explain::SourceFunction& source = code.functions[index];
      if (nlohmann::json& item = page["functions"][std::to_string(index)]; item.is_null())
        item = {{"file", source.file}, {"name", source.name}, {"first", source.first}, {"lines", source.lines}};
    }
    page["paths"].push_back(std::move(entries));
  }
}

void add_step_code(const explain::CodeReport& code, std::size_t step, nlohmann::json& item) {
  if (step < code.path_of.size()) item["path"] = code.path_of[step];
  if (const auto logged = code.logs.find(step); logged != code.logs.end()) item["logs"] = logged->second;
}

}  // namespace parley::explain
