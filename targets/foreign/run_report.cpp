#include "targets/foreign/run_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "explain/views/frame.hpp"
#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"
#include "targets/foreign/figures/figures.hpp"
#include "targets/foreign/figures/history_edn.hpp"
#include "targets/foreign/run_plots.hpp"
#include "targets/histories/anomaly_page.hpp"

namespace parley::targets {
namespace {

std::string run_summary(const foreign::Instance& instance, const VerbResult& result,
                        const std::vector<std::string>& saved_files) {
  const foreign::Settings& settings = instance.settings;
  std::vector<std::string> nodes;
  nodes.reserve(instance.roster.nodes);
  for (std::uint32_t node = 0; node < instance.roster.nodes; ++node) nodes.push_back(instance.roster.node_name(node));
  std::string text =
      fmt::format("Nodes: {}. Faults: {}{}. Seed {}.", fmt::join(nodes, ", "), fmt::join(settings.nemesis, ", "),
                  settings.nemesis.empty() ? "none" : "", result.seed);
  if (instance.has_transactions()) text += fmt::format(" Models: {}.", fmt::join(settings.consistency_models, ", "));
  std::string html = "<p class=dim>" + explain::escape_html(text) + "</p><p>";
  for (const experiment::KeptTrace& kept : result.traces)
    html += fmt::format("<a href=\"{}\">Step through the messages</a>&emsp;", explain::viewer_name(kept.name));
  for (const std::string& file : saved_files)
    html += fmt::format("<a href=\"./{}\">{}</a>&emsp;", explain::escape_html(file),
                        file.ends_with(".html") ? "Step through the messages" : explain::escape_html(file));
  for (const experiment::KeptFile& kept : result.files) html += fmt::format("<a href=\"{0}\">{0}</a>&emsp;", kept.name);
  const nlohmann::json object = experiment::to_json(result);
  return explain::frame_html(object) + html + "<a href=\"nodes/\">The nodes' logs</a></p>" +
         explain::verdict_table({object});
}

}  // namespace

void add_run_report(const foreign::RunRecord& record, const foreign::Instance& instance, VerbResult& result,
                    const std::vector<std::string>& saved_files) {
  if (!record.calls.empty()) {
    result.metrics.merge(foreign::figures_of(record, instance));
    result.files.push_back({"history.edn", foreign::history_edn(record, instance)});
  }
  if (record.is_full())
    result.lines.push_back(
        fmt::format("the history, latencies and plots cover only the first {} requests", record.calls.size()));
  std::string body = run_summary(instance, result, saved_files);
  if (result.details.contains("anomalies")) body += anomalies_html(result.details.at("anomalies"));
  if (!result.lines.empty())
    body += "<pre style=\"white-space:pre-wrap\">" +
            explain::escape_html(fmt::format("{}", fmt::join(result.lines, "\n"))) + "</pre>\n";
  if (!record.calls.empty()) body += run_plots(record, instance);
  body += "<h2>Figures</h2><table style=\"width:auto\">\n";
  for (const auto& [name, value] : result.metrics)
    body += fmt::format("<tr><td>{}<td class=number>{:.{}f}\n", name, value, value == std::floor(value) ? 0 : 2);
  const std::string title = std::filesystem::path(result.file).filename().string() + ": " + instance.settings.workload;
  result.files.push_back({"run.html", explain::page_html(title, body + "</table>\n")});
}

}  // namespace parley::targets
