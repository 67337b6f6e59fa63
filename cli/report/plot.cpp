#include "cli/report/plot.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <optional>
#include <vector>

#include "cli/report/sweep_layout.hpp"
#include "cli/report/units.hpp"
#include "explain/views/chart.hpp"
#include "explain/views/html.hpp"

namespace parley::cli {

namespace {

using nlohmann::json;

// By point; empty where the point lacks the metric.
using MetricSamples = std::vector<std::optional<explain::chart::Sample>>;

struct SweptMetric {
  std::string name;
  MetricSamples samples;
  std::string alias = {};  // another metric with the same values
};

std::vector<SweptMetric> read_metrics(const json& points, const char* member, const std::string& prefix) {
  std::map<std::string, MetricSamples> by_name;
  for (std::size_t point = 0; point < points.size(); ++point) {
    if (!points[point].contains(member)) continue;
    for (const auto& [name, value] : points[point].at(member).items()) {
      const double mean = (value.is_object() ? value.at("mean") : value).get<double>();
      explain::chart::Sample sample{0, mean, mean, mean};
      if (value.is_object()) sample = {0, mean, value.value("low", mean), value.value("high", mean)};
      by_name.try_emplace(prefix + name, points.size()).first->second[point] = sample;
    }
  }
  std::vector<SweptMetric> metrics;
  for (auto& [name, samples] : by_name) metrics.push_back({name, std::move(samples)});
  return metrics;
}

bool same_mean(const std::optional<explain::chart::Sample>& a, const std::optional<explain::chart::Sample>& b) {
  return a && b ? std::abs(a->mean - b->mean) <= 1e-12 * std::abs(a->mean) : !a && !b;
}

bool is_constant(const SweptMetric& metric) {
  return std::ranges::all_of(metric.samples, [&](const auto& sample) { return same_mean(sample, metric.samples[0]); });
}

// Where operations can fail, a reader asks first how many succeed, at what cost and how soon. The protocol's other
// metrics follow, and then the simulator's counters.
void put_outcomes_first(std::vector<SweptMetric>& metrics) {
  if (std::ranges::count(metrics, "success", &SweptMetric::name) == 0) return;
  static constexpr std::array kFirst{"success", "fee", "latency", "latency_p50", "throughput"};
  static constexpr std::array kLast{"operations", "messages", "sent", "bytes", "outputs", "steps", "rounds"};
  std::ranges::stable_sort(metrics, {}, [](const SweptMetric& metric) {
    return std::pair(std::ranges::find(kFirst, metric.name) - kFirst.begin(), std::ranges::count(kLast, metric.name));
  });
}

// QUANTAS's metrics come first. One that renames a metric of ours replaces it and takes its confidence intervals.
std::vector<SweptMetric> metrics_of(const json& points) {
  std::vector<SweptMetric> metrics = read_metrics(points, "quantas", "quantas_");
  std::vector<SweptMetric> ours = read_metrics(points, "intervals", "");
  for (SweptMetric& metric : metrics) {
    const auto twin = std::ranges::find_if(
        ours, [&](const SweptMetric& other) { return std::ranges::equal(metric.samples, other.samples, same_mean); });
    if (twin == ours.end() || is_constant(metric)) continue;
    metric.samples = twin->samples;
    metric.alias = twin->name;
    ours.erase(twin);
  }
  put_outcomes_first(ours);
  metrics.insert(metrics.end(), ours.begin(), ours.end());
  return metrics;
}

std::string panel_figure(const Panel& panel, const SweptMetric& metric) {
  explain::chart::Chart chart{{metric.name, metric_unit(metric.name)}, {panel.axis, parameter_unit(panel.axis)}};
  chart.rows.name = fmt::format("{}", fmt::join(panel.series_by, ", "));
  if (panel.series_by.size() == 1) chart.rows.unit = parameter_unit(chart.rows.name);
  const bool as_lines = !panel.x.empty() && panel.series.size() <= explain::chart::kColours;
  for (const PanelSeries& members : panel.series) {
    explain::chart::Series series{as_lines ? members.name : members.values, {}};
    for (const std::size_t point : members.points) {
      if (!metric.samples[point]) continue;
      series.samples.push_back(*metric.samples[point]);
      if (!panel.x.empty()) series.samples.back().x = panel.x[point];
    }
    chart.series.push_back(std::move(series));  // also when empty: colours stay the same from metric to metric
  }
  if (std::ranges::all_of(chart.series, [](const explain::chart::Series& series) { return series.samples.empty(); }))
    return "";
  if (!panel.x.empty())
    return explain::chart::figure(as_lines ? explain::chart::lines(chart) : explain::chart::heat_map(chart),
                                  metric.name);
  chart.x = chart.rows;
  return explain::chart::figure(explain::chart::dot_plot(chart), metric.name);
}

std::string constants_table(const std::vector<SweptMetric>& metrics) {
  std::string rows;
  for (const SweptMetric& metric : metrics)
    if (is_constant(metric))
      rows += fmt::format("<tr><td>{}</td><td class=number>{:.6g}</td><td>{}</td></tr>\n",
                          explain::escape_html(metric.name), metric.samples.front()->mean, metric_unit(metric.name));
  if (rows.empty()) return "";
  return "<h2>The same at every point</h2><div class=scroll><table><thead><tr><th>metric</th>"
         "<th style=\"text-align:right\">mean</th><th>unit</th></tr></thead><tbody>\n" +
         rows + "</tbody></table></div>\n";
}

std::size_t column_of(const json& table, const json& name) {
  const json& columns = table.at("columns");
  return static_cast<std::size_t>(std::find(columns.begin(), columns.end(), name) - columns.begin());
}

explain::chart::Chart table_chart(const json& table, const json& plotted) {
  explain::chart::Chart chart{{plotted.get<std::string>()}, {table.at("drawn_over").get<std::string>()}};
  const std::string line_of = table.at("line_of").get<std::string>();
  const std::size_t x = column_of(table, chart.x.name);
  const std::size_t y = column_of(table, plotted);
  std::map<std::string, std::vector<explain::chart::Sample>> lines;
  for (const json& row : table.at("rows")) {
    if (!row.at(x).is_number() || !row.at(y).is_number()) continue;
    const double value = row.at(y).get<double>();
    const json line = line_of.empty() ? json("") : row.at(column_of(table, line_of));
    const std::string name = line.is_string() ? line.get<std::string>() : line.dump();
    lines[name].push_back({row.at(x).get<double>(), value, value, value});
  }
  for (auto& [name, samples] : lines) chart.series.push_back({name, std::move(samples)});
  return chart;
}

}  // namespace

std::string table_charts(const json& table) {
  std::string html;
  for (const json& plotted : table.at("plotted"))
    html += explain::chart::figure(explain::chart::lines(table_chart(table, plotted)), plotted.get<std::string>());
  return html;
}

std::string sweep_section(const json& result) try {
  const auto points = result.find("points");
  if (points == result.end() || !points->is_array() || points->empty()) return "";
  const SweepLayout layout = lay_out_sweep(*points);
  const std::vector<SweptMetric> metrics = metrics_of(*points);
  std::string html =
      "<p class=dim>Values are means over the runs of a point. Bars and the tooltips of heat maps give 95 % "
      "confidence intervals.</p>\n";
  if (!layout.dependent.empty())
    html += fmt::format("<p class=dim>These vary together with the plotted parameters (see sweep.csv): {}.</p>\n",
                        explain::escape_html(fmt::format("{}", fmt::join(layout.dependent, ", "))));
  std::vector<std::string> links;
  std::string figures;
  for (const SweptMetric& metric : metrics) {
    if (is_constant(metric)) continue;
    // A report may show several sweeps.
    const std::string anchor = fmt::format("figure-{:x}-{}", std::hash<json>{}(points->front()), links.size());
    links.push_back(fmt::format("<a href=\"#{}\">{}</a>", anchor, explain::escape_html(metric.name)));
    figures += fmt::format("<a id={}></a><h2>{}</h2>\n", anchor,
                           explain::escape_html(metric.name + (metric.alias.empty() ? "" : " = " + metric.alias)));
    for (const Panel& panel : layout.panels) figures += panel_figure(panel, metric);
  }
  if (links.size() > 1) html += fmt::format("<p>Figures: {}</p>\n", fmt::join(links, ", "));
  return html + figures + constants_table(metrics);
} catch (const json::exception&) {  // a file of somebody else's
  return "<p class=dim>Its points are none of a sweep.</p>\n";
}

}  // namespace parley::cli
