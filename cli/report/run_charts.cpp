#include "cli/report/run_charts.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "cli/report/page.hpp"
#include "explain/views/frame.hpp"
#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"

namespace parley::cli {
namespace {

std::string run_figures_html(const VerbResult& result) {
  // clang-format off
  constexpr std::pair<const char*, const char*> kFigures[] = {
      {"operations_per_second", "Throughput (operations per second)"}, {"completed_percent", "Completed (%)"},
      {"latency_ms_p50", "Median latency (ms)"}, {"simulated_latency_ms_p50", "Simulated median latency (ms)"},
      {"latency_ms_p99", "99th percentile latency (ms)"}, {"longest_stall_ms", "Longest stall (ms)"},
      {"sent", "Messages sent"}, {"simulated_sent", "Simulated messages"}, {"bytes_out", "Bytes sent"}};
  // clang-format on
  std::string html = "<h2>Figures</h2><div class=scroll><table><tbody>\n";
  for (const auto& [metric, name] : kFigures)
    if (const auto found = result.metrics.find(metric); found != result.metrics.end())
      html += fmt::format("<tr><td>{}</td><td class=number>{:.{}f}</td></tr>\n", name, found->second,
                          found->second < 100 ? 2 : 0);
  return html + "</tbody></table></div>\n";
}

std::vector<explain::chart::Mark> marks_of_faults(const nlohmann::json& faults) {
  std::vector<explain::chart::Mark> marks;
  for (const nlohmann::json& fault : faults) {
    std::string text = fault.at("kind");
    if (fault.contains("process")) text += " of " + fault["process"].dump();
    marks.push_back({fault.at("seconds"), text});
  }
  return marks;
}

}  // namespace

std::string throughput_svg(const nlohmann::json& operations, std::vector<explain::chart::Mark> faults) {
  constexpr std::size_t kMostMarks = 20;  // churn has no end of them
  faults.resize(std::min(faults.size(), kMostMarks));
  explain::chart::CurveChart chart{
      {"Operations per second"}, {"Time since the start", "s"}, {explain::chart::Curve()}, faults, true};
  for (const nlohmann::json& row : operations.value("per_second", nlohmann::json::array()))
    chart.curves[0].points.push_back({{row.at(0), row.at(1), row.at(1), row.at(1)}});
  return chart.curves[0].points.empty() ? "" : explain::chart::draw_curves(chart);
}

std::string distribution_svg(const nlohmann::json& operations) {
  explain::chart::CurveChart chart{{"Completed within", "%"}, {"Latency", "ms"}, {explain::chart::Curve()}, {}, true};
  for (const nlohmann::json& pair : operations.value("latency_ms", nlohmann::json::array())) {
    const double percent = 100 * pair.at(0).get<double>();
    chart.curves[0].points.push_back({{pair.at(1), percent, percent, percent}});
  }
  return chart.curves[0].points.empty() ? "" : explain::chart::draw_curves(chart);
}

std::string run_page(const VerbResult& result) {
  const nlohmann::json object = experiment::to_json(result);
  std::string html = explain::frame_html(object);
  for (const std::string& line : result.lines)
    if (line.starts_with("note: ") || line.starts_with("strategy ") || line.starts_with("warning: "))
      html += "<p class=gap>" + explain::escape_html(line) + "</p>\n";
  html += run_figures_html(result);
  const nlohmann::json operations = object.value("operations", nlohmann::json::object());
  const std::string timeline = throughput_svg(operations, marks_of_faults(object.value("faults", nlohmann::json())));
  if (!timeline.empty()) html += "<h2>Throughput over time</h2>" + explain::chart::figure(timeline, "throughput");
  const std::string distribution = distribution_svg(operations);
  if (!distribution.empty())
    html += "<h2>Distribution of latency</h2>" + explain::chart::figure(distribution, "distribution");
  return explain::page_html(fmt::format("Parley: {} {}", result.verb, result.file),
                            html + explain::verdict_table({object}));
}

}  // namespace parley::cli
