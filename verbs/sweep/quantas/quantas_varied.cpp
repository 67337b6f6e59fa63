#include "verbs/sweep/quantas/quantas_varied.hpp"

#include <fmt/format.h>
#include <map>
#include <string>

namespace parley::verbs::quantas {

namespace {

constexpr std::size_t kMaxVaried = 64;

// The values at one path, by experiment; experiments that have none are left out.
using ValuesAtPath = std::map<std::size_t, const nlohmann::json*>;

struct VariedPath {
  std::string path;
  ValuesAtPath values;
};

// NOLINTNEXTLINE(misc-no-recursion): the JSON reader bounds the depth of a document
void find_varied(const std::string& path, const ValuesAtPath& values, std::size_t experiments,
                 std::vector<VariedPath>& found) {
  if (values.empty() || found.size() > kMaxVaried) return;
  const nlohmann::json& first = *values.begin()->second;
  bool same = values.size() == experiments;
  bool same_shape = first.is_structured();
  for (const auto& [experiment, value] : values) {
    same = same && *value == first;
    same_shape = same_shape && value->type() == first.type() && (first.is_object() || value->size() == first.size());
  }
  if (same) return;
  if (!same_shape) return found.push_back({path, values});
  std::map<std::string, ValuesAtPath> members;
  for (const auto& [experiment, value] : values)
    for (const auto& [name, member] : value->items()) members[name][experiment] = &member;
  const std::size_t before = found.size();
  for (const auto& [name, member] : members) find_varied(fmt::format("{}/{}", path, name), member, experiments, found);
  if (found.size() <= kMaxVaried) return;
  found.resize(before);  // too many for a column each: keep the section as one value
  found.push_back({path, values});
}

}  // namespace

void add_varied_parameters(const nlohmann::json& experiments, std::vector<SweepPoint>& points) {
  // Among parameters that vary together, plots use the first in this order.
  for (const char* section : {"topology", "distribution", "parameters", "algorithm", "rounds", "concrete"}) {
    ValuesAtPath values;
    for (std::size_t index = 0; index < points.size(); ++index)
      if (experiments[index].contains(section)) values[index] = &experiments[index].at(section);
    std::vector<VariedPath> found;
    find_varied(section, values, points.size(), found);
    for (const VariedPath& varied : found) {
      for (SweepPoint& point : points) point.with.emplace_back(varied.path, nullptr);
      for (const auto& [index, value] : varied.values) points[index].with.back().second = *value;
    }
  }
}

}  // namespace parley::verbs::quantas
