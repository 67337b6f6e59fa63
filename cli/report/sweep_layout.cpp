#include "cli/report/sweep_layout.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

namespace parley::cli {

namespace {

// A parameter of the sweep, with its value at each point.
struct Factor {
  std::string path;
  std::vector<std::string> texts;
  std::vector<double> numbers;  // empty unless all values are numbers
  std::size_t levels = 0;
};

std::vector<Factor> read_factors(const nlohmann::json& points, const char* member) {
  std::vector<Factor> factors;
  for (const nlohmann::json& swept : points.front().at(member)) {
    Factor factor{swept.at("path").get<std::string>(), {}, {}};
    for (const nlohmann::json& point : points) {
      const nlohmann::json& value = point.at(member).at(factors.size()).at("value");
      factor.texts.push_back(value.is_string() ? value.get<std::string>() : value.dump());
      if (value.is_number()) factor.numbers.push_back(value.get<double>());
    }
    if (factor.numbers.size() < points.size()) factor.numbers.clear();
    factor.levels = std::set(factor.texts.begin(), factor.texts.end()).size();
    factors.push_back(std::move(factor));
  }
  return factors;
}

// Keeps a factor if it separates points that those before it do not; the others are added to `dependent`.
std::vector<Factor> independent_factors(std::vector<Factor> factors, std::size_t points,
                                        std::vector<std::string>& dependent) {
  std::vector<Factor> kept;
  std::vector<std::size_t> class_of(points);
  std::size_t classes = 1;
  for (Factor& factor : factors) {
    std::map<std::pair<std::size_t, std::string>, std::size_t> refined;
    for (std::size_t point = 0; point < points; ++point)
      class_of[point] = refined.try_emplace({class_of[point], factor.texts[point]}, refined.size()).first->second;
    if (std::exchange(classes, refined.size()) < refined.size()) {
      kept.push_back(std::move(factor));
    } else if (factor.levels > 1) {
      dependent.push_back(factor.path);
    }
  }
  return kept;
}

// Without an axis, each combination of values is a series.
Panel panel_along(const Factor* axis, const std::vector<Factor>& factors, std::size_t points) {
  Panel panel;
  if (axis != nullptr) panel = {axis->path, axis->numbers};
  for (const Factor& factor : factors)
    if (&factor != axis) panel.series_by.push_back(factor.path);
  std::map<std::string, std::size_t> index_of;
  for (std::size_t point = 0; point < points; ++point) {
    PanelSeries series;
    for (const Factor& factor : factors) {
      if (&factor == axis) continue;
      const char* separator = series.name.empty() ? "" : ", ";
      series.name += separator + factor.path + " = " + factor.texts[point];
      series.values += separator + factor.texts[point];
    }
    const auto [found, is_new] = index_of.try_emplace(series.name, panel.series.size());
    if (is_new) panel.series.push_back(std::move(series));
    panel.series[found->second].points.push_back(point);
  }
  return panel;
}

// Adds the series of `panel` that show a new point; along an axis, only those that form a line.
void add_panel(Panel panel, std::vector<bool>& shown, std::vector<Panel>& panels) {
  std::erase_if(panel.series, [&](const PanelSeries& series) {
    const auto at_first_x = [&](std::size_t point) { return panel.x[point] == panel.x[series.points.front()]; };
    return std::ranges::all_of(series.points, [&](std::size_t point) -> bool { return shown[point]; }) ||
           (!panel.x.empty() && std::ranges::all_of(series.points, at_first_x));
  });
  for (const PanelSeries& series : panel.series)
    for (const std::size_t point : series.points) shown[point] = true;
  if (!panel.series.empty()) panels.push_back(std::move(panel));
}

}  // namespace

SweepLayout lay_out_sweep(const nlohmann::json& points) {
  const std::vector<Factor> labels = read_factors(points, "at");
  // QUANTAS experiments are labelled by name, and their parameters come with the name.
  const bool by_name = points.front().contains("quantas") && points.front().contains("with");
  std::vector<Factor> factors = by_name ? read_factors(points, "with") : labels;
  std::ranges::stable_sort(factors, std::greater<>(), [](const Factor& factor) { return factor.levels; });
  SweepLayout layout;
  factors = independent_factors(std::move(factors), points.size(), layout.dependent);
  std::vector<bool> shown(points.size());
  for (const Factor& factor : factors)
    if (!factor.numbers.empty()) add_panel(panel_along(&factor, factors, points.size()), shown, layout.panels);
  add_panel(panel_along(nullptr, labels, points.size()), shown, layout.panels);
  return layout;
}

}  // namespace parley::cli
