#include "experiment/scope.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "support/lenient_json.hpp"

namespace parley::experiment {
namespace {

struct ScopePart {
  const char* member;
  const char* label;
  std::vector<world::Scope::Item> world::Scope::*items;
};

constexpr std::array kScopeParts{ScopePart{"faults_on", "faults on", &world::Scope::on},
                                 ScopePart{"faults_off", "faults off", &world::Scope::off},
                                 ScopePart{"limits", "limits", &world::Scope::limits}};

}  // namespace

void add_scope(const world::Scope& scope, VerbResult& result) {
  const world::Scope known = scope_of(result);
  for (const ScopePart& part : kScopeParts) {
    nlohmann::json& list = result.details["scope"][part.member];
    if (list.is_null()) list = nlohmann::json::array();
    for (const auto& [name, text] : scope.*part.items)
      if (std::ranges::count(known.*part.items, name, &world::Scope::Item::name) == 0)
        list.push_back({{"name", name}, {"text", text}});
  }
}

world::Scope scope_of(const VerbResult& result) {
  world::Scope scope;
  if (!result.details.contains("scope")) return scope;
  for (const ScopePart& part : kScopeParts)
    for (const nlohmann::json& item : result.details["scope"][part.member])
      (scope.*part.items).push_back({item["name"], item["text"]});
  return scope;
}

void merge_scope(const VerbResult& one, VerbResult& all) {
  constexpr std::string_view kVaries = " (varies)";
  using Item = world::Scope::Item;
  if (!one.details.contains("scope")) return;
  const world::Scope next = scope_of(one);
  if (!all.details.contains("scope")) return add_scope(next, all);
  const world::Scope before = scope_of(all);
  add_scope(next, all);
  world::Scope merged = scope_of(all);
  std::erase_if(merged.off, [&](const Item& off) { return std::ranges::count(merged.on, off.name, &Item::name) > 0; });
  for (const auto items : {&world::Scope::on, &world::Scope::limits})
    for (Item& item : merged.*items)
      for (const world::Scope* part : {&before, &next})
        if (std::ranges::count(part->*items, item.text, &Item::text) == 0 && !item.text.ends_with(kVaries))
          item.text += kVaries;
  all.details.erase("scope");
  add_scope(merged, all);
}

std::vector<std::string> scope_lines(const VerbResult& result) {
  return scope_lines_in(result.details);
}

std::vector<std::string> scope_lines_in(const nlohmann::json& result) {
  std::vector<std::string> lines;
  for (const ScopePart& part : kScopeParts) {
    std::string line;
    for (const nlohmann::json& item : support::member_or_null(support::member_or_null(result, "scope"), part.member))
      line += (line.empty() ? "" : "; ") + support::text_or_empty(item, "text");
    if (!line.empty()) lines.push_back(fmt::format("{}: {}", part.label, line));
  }
  return lines;
}

}  // namespace parley::experiment
