#include "experiment/engines/scope.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace parley::cli {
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

std::vector<std::string> scope_lines(const VerbResult& result) {
  const world::Scope scope = scope_of(result);
  std::vector<std::string> lines;
  for (const ScopePart& part : kScopeParts) {
    std::string line;
    for (const world::Scope::Item& item : scope.*part.items) line += (line.empty() ? "" : "; ") + item.text;
    if (!line.empty()) lines.push_back(fmt::format("{}: {}", part.label, line));
  }
  return lines;
}

}  // namespace parley::cli
