#include "cli/report/hosts/figures.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>
#include <map>
#include <span>

#include "cli/report/run_charts.hpp"
#include "cli/report/units.hpp"
#include "deploy/hosts/points.hpp"
#include "deploy/hosts/run_checks.hpp"
#include "explain/views/html.hpp"
#include "verbs/sweep/tables.hpp"

namespace parley::cli::hosts {
namespace {

constexpr const char* kThroughput = "operations_per_second";

explain::chart::Curve& curve_named(explain::chart::CurveChart& chart, const std::string& name) {
  const auto found = std::ranges::find(chart.curves, name, &explain::chart::Curve::name);
  return found != chart.curves.end() ? *found : chart.curves.emplace_back(explain::chart::Curve{name});
}

// Curves of one protocol share a colour and differ in their dashes, unless there is only one protocol.
void add_styled_curves(std::span<const SweepPoint> points, explain::chart::CurveChart& chart) {
  std::map<std::string, std::size_t> colours;
  std::map<std::string, std::size_t> counts;
  for (const SweepPoint& point : points) colours.emplace(point.experiment.protocol, colours.size());
  for (const SweepPoint& point : points) {
    if (std::ranges::count(chart.curves, deploy::hosts::series_of(point), &explain::chart::Curve::name) > 0) continue;
    const std::size_t index = counts[point.experiment.protocol]++;
    chart.curves.push_back(
        colours.size() == 1
            ? explain::chart::Curve{deploy::hosts::series_of(point), index, index / explain::chart::kColours}
            : explain::chart::Curve{deploy::hosts::series_of(point), colours[point.experiment.protocol], index});
  }
}

// A closed loop offers what the store can take, so it comes before the rates that overload the store.
std::vector<std::size_t> by_offered_load(const std::vector<SweepPoint>& points, const VerbResult& sweep) {
  std::vector<std::size_t> order;
  std::map<std::string, double> peaks;
  for (std::size_t at = 0; at < sweep.points.size(); ++at) {
    order.push_back(at);
    double& peak = peaks[deploy::hosts::series_of(points[at])];
    peak = std::max(peak, sweep.points[at].at("metrics").value(kThroughput, 0.0));
  }
  std::ranges::stable_sort(order, {}, [&](std::size_t at) {
    const experiment::LoadSection load = experiment::read_load(points[at].experiment.place());
    return std::pair(load.rate == 0 ? peaks.at(deploy::hosts::series_of(points[at])) : load.rate, load.sessions);
  });
  return order;
}

// It has the colour of the measured curve, and other dashes.
void add_simulated_point(const std::string& series, const nlohmann::json& metrics, const std::string& metric,
                         explain::chart::CurveChart& chart) {
  const std::string throughput = fmt::format("simulated_{}", kThroughput);
  if (!metrics.contains("simulated_" + metric) || !metrics.contains(throughput)) return;
  const std::size_t colour = curve_named(chart, series).colour;
  const std::size_t dashes = curve_named(chart, series).dashes + 2;
  explain::chart::Curve& curve = curve_named(chart, series + ", simulated");
  curve.colour = colour;
  curve.dashes = dashes;
  const double latency = metrics["simulated_" + metric];
  curve.points.push_back({{metrics[throughput], latency, latency, latency}});
}

std::string timeline_svg(const nlohmann::json& run, const char* member, const explain::chart::Quantity& quantity) {
  constexpr std::size_t kMaxMarks = 20;  // churn has no end of them; faults.csv has all
  explain::chart::CurveChart chart{quantity, {"Time since the start", "s"}, {explain::chart::Curve()}, {}, true};
  for (const nlohmann::json& row : run.at("timeline"))
    if (const double value = row.value(member, -1.0); value >= 0)
      chart.curves[0].points.push_back({{row.at("seconds"), value, value, value}});
  if (run.contains("measured_from")) chart.marks.push_back({run["measured_from"], "end of warm-up"});
  for (const nlohmann::json& fault : run.at("faults"))
    if (chart.marks.size() < kMaxMarks)
      chart.marks.push_back({deploy::hosts::fault_seconds(fault), deploy::hosts::fault_text(fault)});
  std::ranges::stable_sort(chart.marks, {}, &explain::chart::Mark::x);
  return explain::chart::draw_curves(chart);
}

std::string nodes_svg(const nlohmann::json& run, const char* member, double factor,
                      const explain::chart::Quantity& quantity) {
  explain::chart::Chart chart{quantity, {"node"}};
  for (const nlohmann::json& node : run.at("nodes")) {
    const double value = node.value(member, 0.0) * factor / run.at("seconds").get<double>();
    const std::string name = node.at("node").get<std::string>() + " on " + node.at("host").get<std::string>();
    chart.series.push_back({name, {{0, value, value, value}}});
  }
  return explain::chart::dot_plot(chart);
}

nlohmann::json cell_of(const nlohmann::json& row, const std::string& column) {
  const nlohmann::json::json_pointer path("/" + column);
  return row.contains(path) ? row.at(path) : nlohmann::json();
}

std::string cell_text(const nlohmann::json& cell) {
  if (!cell.is_number_float()) return cell.is_string() ? cell.get<std::string>() : cell.is_null() ? "" : cell.dump();
  const double value = cell;
  return std::abs(value) >= 1000 ? fmt::format("{:.0f}", value) : fmt::format("{:.4g}", value);
}

}  // namespace

explain::chart::CurveChart latency_chart(const std::vector<SweepPoint>& points, const VerbResult& sweep,
                                         const std::string& metric, const std::string& name) {
  explain::chart::CurveChart chart{{name, "ms"}, {"Throughput", "operations per second"}};
  add_styled_curves(std::span(points).first(sweep.points.size()), chart);
  for (const std::size_t at : by_offered_load(points, sweep)) {
    const nlohmann::json intervals = sweep.points[at].value("intervals", nlohmann::json::object());
    if (!intervals.contains(metric) || !intervals.contains(kThroughput)) continue;
    const double x = intervals[kThroughput].at("mean");
    const double y = intervals[metric].at("mean");
    explain::chart::Curve& curve = curve_named(chart, deploy::hosts::series_of(points[at]));
    if (sweep.points[at].at("metrics").value("overloaded", 0.0) > 0) {
      curve.crossed.push_back(curve.points.size());
      chart.cross_name = "overloaded: latency grows with the length of the run";
    }
    curve.points.push_back({{x, y, intervals[metric].value("low", y), intervals[metric].value("high", y)},
                            intervals[kThroughput].value("high", x) - x});
    add_simulated_point(deploy::hosts::series_of(points[at]), sweep.points[at].at("metrics"), metric, chart);
  }
  return chart;
}

std::string operations_svg(const std::vector<SweepPoint>& points, const VerbResult& sweep, const std::string& measured,
                           const explain::chart::Quantity& quantity) {
  std::string axis;
  for (const auto& [path, value] : points.front().at)
    if (value.is_number() && axis != "n") axis = path;
  explain::chart::Chart chart{quantity, {axis, parameter_unit(axis)}};
  for (std::size_t at = 0; at < sweep.points.size(); ++at) {
    SweepPoint others = points[at];
    double x = 0;
    for (const auto& [path, value] : std::exchange(others.at, {})) {
      if (path == axis && value.is_number()) {
        x = value;
      } else {
        others.at.emplace_back(path, value);
      }
    }
    const nlohmann::json intervals = sweep.points[at].value("intervals", nlohmann::json::object());
    for (const auto& [metric, source] :
         {std::pair(measured, "measured"), std::pair("simulated_" + measured, "simulated")}) {
      if (!intervals.contains(metric)) continue;
      const std::string name =
          fmt::format("{}, {}", others.at.empty() ? others.experiment.protocol : others.label(), source);
      auto series = std::ranges::find(chart.series, name, &explain::chart::Series::name);
      if (series == chart.series.end()) series = chart.series.insert(series, {name, {}});
      const double mean = intervals[metric].at("mean");
      series->samples.push_back({x, mean, intervals[metric].value("low", mean), intervals[metric].value("high", mean)});
      std::ranges::sort(series->samples, {}, &explain::chart::Sample::x);
    }
  }
  if (chart.series.empty()) return "";
  return axis.empty() ? explain::chart::dot_plot(chart) : explain::chart::lines(chart);
}

explain::chart::CurveChart prediction_chart(const nlohmann::json& rows, const std::string& series) {
  explain::chart::CurveChart chart{{"Median latency", "ms"}, {"Throughput of " + series, "operations per second"}};
  std::vector<nlohmann::json> sorted = rows;
  std::ranges::stable_sort(sorted, {}, [](const nlohmann::json& row) {
    return std::tuple(row.at("n").get<int>(), row.at("saturated").get<bool>(), row.at("rate").get<double>(),
                      row.at("sessions").get<int>());
  });
  std::map<int, std::size_t> colours;
  for (const std::string source : {"measured", "predicted"})
    for (const nlohmann::json& row : sorted) {
      if (row.at("series") != series || !row.contains(source) || row[source].at("latency_ms_p50") == 0) continue;
      explain::chart::Curve& curve = curve_named(chart, fmt::format("n = {}, {}", row["n"].dump(), source));
      curve.colour = colours.emplace(row["n"].get<int>(), colours.size()).first->second;
      curve.dashes = source == "measured" ? 0 : 1;
      const double latency = row[source]["latency_ms_p50"];
      curve.points.push_back({{row[source].at(kThroughput), latency, latency, latency}});
    }
  return chart;
}

std::vector<experiment::KeptFile> run_charts(const nlohmann::json& run, bool is_load) {
  std::vector<experiment::KeptFile> charts{
      {"timeline.svg", timeline_svg(run, "per_second", {is_load ? "Answers per second" : "Steps per second"})},
      {"cpu.svg", nodes_svg(run, "cpu_seconds", 100, {"CPU", "% of a core"})},
      {"bytes_out.svg", nodes_svg(run, "bytes_out", 1e-3, {"sent", "kB per second"})},
      {"bytes_in.svg", nodes_svg(run, "bytes_in", 1e-3, {"received", "kB per second"})}};
  if (is_load)
    charts.insert(charts.begin() + 1,
                  {"timeline_latency.svg", timeline_svg(run, "latency_ms_p50", {"Median latency", "ms"})});
  std::vector<explain::chart::Mark> faults;
  for (const nlohmann::json& fault : run.at("faults"))
    faults.push_back({deploy::hosts::fault_seconds(fault), deploy::hosts::fault_text(fault)});
  const nlohmann::json operations = run.value("operations", nlohmann::json::object());
  charts.insert(charts.begin() + (is_load ? 2 : 0),
                {{"throughput.svg", is_load ? "" : throughput_svg(operations, faults)},
                 {"distribution.svg", distribution_svg(operations)}});
  std::erase_if(charts, [](const experiment::KeptFile& chart) { return chart.text.empty(); });
  return charts;
}

std::string rows_to_csv(const nlohmann::json& rows, const std::vector<std::string>& columns) {
  std::string text;
  for (std::string column : columns) {
    std::ranges::replace(column, '/', '_');
    text += column + ",";
  }
  text.back() = '\n';
  for (const nlohmann::json& row : rows) {
    for (const std::string& column : columns) {
      const nlohmann::json cell = cell_of(row, column);
      text += (cell.is_number() ? cell.dump() : verbs::csv_field(cell_text(cell))) + ",";
    }
    text.back() = '\n';
  }
  return text;
}

std::string rows_to_html(const nlohmann::json& rows, const std::vector<std::string>& columns) {
  std::string html = "<div class=scroll><table><thead><tr>";
  for (std::string column : columns) {
    const bool is_number = std::ranges::any_of(rows, [&](const auto& row) { return cell_of(row, column).is_number(); });
    std::ranges::replace_if(
        column, [](char c) { return c == '/' || c == '_'; }, ' ');
    html += fmt::format(R"(<th style="white-space:normal;text-align:{}">{}</th>)", is_number ? "right" : "left",
                        explain::escape_html(column));
  }
  html += "</tr></thead><tbody>\n";
  for (const nlohmann::json& row : rows) {
    html += "<tr>";
    for (const std::string& column : columns) {
      const nlohmann::json cell = cell_of(row, column);
      const std::string text = explain::escape_html(cell_text(cell));
      const std::string style = column == "verdict" ? text
                                : column == "note"  ? column
                                : cell.is_number()  ? "number"
                                                    : "";
      html += fmt::format("<td class=\"{}\">{}</td>", style, text);
    }
    html += "</tr>\n";
  }
  return html + "</tbody></table></div>\n";
}

}  // namespace parley::cli::hosts
