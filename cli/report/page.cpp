#include "cli/report/page.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/report/campaign_page.hpp"
#include "cli/report/folder_findings.hpp"
#include "cli/report/matrix/verdict_matrix.hpp"
#include "cli/report/model_diagram.hpp"
#include "cli/report/plot.hpp"
#include "cli/report/study_tables.hpp"
#include "experiment/document.hpp"
#include "experiment/kept_files.hpp"
#include "explain/views/diagram.hpp"
#include "explain/views/frame.hpp"
#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"
#include "support/error.hpp"
#include "support/lenient_json.hpp"
#include "support/privacy.hpp"
#include "targets/studies/run_study.hpp"

namespace parley::cli {

namespace {

using nlohmann::json;
using support::text_or_empty;

std::string number_of(const json& value) {
  if (value.is_number_unsigned()) return value.dump();
  if (!value.is_number()) return "";
  const double number = value.get<double>();
  if (std::abs(number) < 1e15 && number == std::trunc(number)) return fmt::format("{}", static_cast<long long>(number));
  return fmt::format("{:.4g}", number);
}

std::string verdict_section(const Page& page) {
  const VerdictMatrix matrix = page.experiment.contains("protocol") ? verdict_matrix(page.results) : VerdictMatrix{};
  std::string frames;
  for (const bool is_violated : {true, false})
    for (const json& result : page.results)
      if ((explain::frame_of(result).verdict == "violated") == is_violated) frames += explain::frame_html(result);
  if (matrix.columns.empty()) return frames + explain::verdict_table(page.results);
  return matrix_html(matrix) + "<h2>What was tested</h2>\n" + frames +
         "<details><summary>Each verdict with its time and note</summary>" + explain::verdict_table(page.results) +
         "</details>\n";
}

std::string metric_table(const std::vector<json>& results) {
  std::string rows;
  for (const json& result : results) {
    const json metrics = result.value("metrics", json::object());
    for (const auto& [name, value] : metrics.items())
      rows += fmt::format("<tr><td>{}</td><td>{}</td><td class=\"number\">{}</td></tr>\n",
                          explain::escape_html(text_or_empty(result, "verb")), explain::escape_html(name),
                          number_of(value));
  }
  return "<h2>Metrics</h2><div class=scroll><table><thead><tr><th>verb</th><th>metric</th><th>value</th></tr></thead>"
         "<tbody>\n" +
         rows + "</tbody></table></div>\n";
}

std::string trace_section(const PageTrace& item, const std::string& heading) {
  const world::Trace& trace = item.trace;
  std::string note =
      fmt::format("{} of {}, seed {}, {} steps", trace.engine, trace.protocol, trace.seed, trace.steps.size());
  if (!trace.violation.empty()) note += ", violates " + trace.violation;
  const bool too_wide = explain::processes_in(trace) > explain::kMostDrawn;
  return fmt::format(
      "<h2>{}</h2><p class=dim>{}</p>\n{}", explain::escape_html(heading), explain::escape_html(note),
      too_wide ? "<p>Too many processes to draw.</p>\n" : "<div class=scroll>" + explain::to_svg(trace) + "</div>\n");
}

std::string model_run_section(const verbs::ModelRunFile& run) {
  std::string parameters;
  for (std::size_t i = 0; i < run.automaton.parameters.size(); ++i)
    parameters += fmt::format(", {} = {}", run.automaton.parameters[i], run.counterexample.initial.parameters[i]);
  const auto refuted = refute_counterexample(run.automaton, run.specification(), run.counterexample);
  return fmt::format("<h2>{}</h2><p class=dim>{}: a run of the model that violates {}{}</p>\n{}",
                     explain::escape_html(run.name), explain::escape_html(run.model),
                     explain::escape_html(run.specification().name), explain::escape_html(parameters),
                     refuted ? "<p>No counterexample: " + explain::escape_html(*refuted) + "</p>\n"
                             : "<div class=scroll>" + to_svg(run.automaton, run.counterexample) + "</div>\n");
}

// Only its picture is wanted, so a trace that cannot be read is left to its link.
std::optional<PageTrace> first_finding_of(const std::filesystem::path& folder, const std::vector<PageLink>& findings) {
  for (const PageLink& finding : findings) try {
      const std::string name = finding.text + ".trace.jsonl";
      if (!is_regular_file(folder / name)) continue;
      if (world::Trace trace = world::read_trace(folder / name); !trace.violation.empty() && !world::is_terse(trace))
        return PageTrace{name, std::move(trace)};
    } catch (const InputError&) {
      continue;
    }
  return std::nullopt;
}

}  // namespace

std::string to_html(const Page& page) {
  std::string html;
  const auto add_links = [&](const char* heading, const std::vector<PageLink>& links) {
    if (!links.empty()) html += heading;
    for (const PageLink& link : links)
      html +=
          fmt::format("<a href=\"./{}\">{}</a><br>\n", explain::page_url(link.path), explain::escape_html(link.text));
  };
  for (const std::string& note : page.notes)
    html +=
        fmt::format("<{0}>{1}</{0}>\n", note.find('\n') == std::string::npos ? "p" : "pre", explain::escape_html(note));
  if (page.first_finding)
    html += trace_section(*page.first_finding, "A run that violates " + page.first_finding->trace.violation);
  add_links("<h2 class=violated>Findings</h2>\n", page.findings);
  html += verdict_section(page);
  add_links("<h2>Pages</h2>\n", page.links);
  for (const json& result : page.results) html += sweep_section(result) + table_sections(result);
  for (const verbs::ModelRunFile& run : page.model_runs) html += model_run_section(run);
  for (const PageTrace& trace : page.traces) html += trace_section(trace, trace.name);
  for (const PageStory& story : page.stories)
    html += fmt::format("<h2>{}</h2><pre>{}</pre>\n", explain::escape_html(story.name),
                        explain::escape_html(fmt::format("{}", fmt::join(story.lines, "\n"))));
  html += metric_table(page.results);
  if (!page.experiment.is_null())
    html += "<h2>Experiment</h2><pre>" + explain::escape_html(page.experiment.dump(2)) + "</pre>\n";
  return explain::page_html(page.title, html);
}

Page read_page(const std::filesystem::path& folder) {
  if (!std::filesystem::is_directory(folder))
    throw InputError(folder.string(), "", "expected a folder of results, as --out and --json leave it");
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder))
    if (entry.is_regular_file() || entry.is_directory()) files.push_back(entry.path());  // reading a pipe would wait
  std::sort(files.begin(), files.end());
  std::ranges::for_each(files, support::inherit_privacy);
  if (std::filesystem::is_directory(folder / kResultsFolder))
    for (const std::filesystem::path& file : experiment::findings_below(folder / kResultsFolder, ".json"))
      if (is_regular_file(file)) files.push_back(file);
  Page page;
  page.findings = findings_of_folder(folder);
  page.first_finding = first_finding_of(folder, page.findings);
  if (std::filesystem::is_directory(folder / "earlier")) {
    page.links.push_back({"Files of earlier commands", "earlier/"});
    for (const PageLink& found : findings_of_folder(folder / "earlier"))
      page.links.push_back({"An earlier finding: " + found.text, "earlier/" + found.path});
  }
  for (const std::filesystem::path& file : files) {
    const std::string name = file.filename().string();
    if (name.ends_with(".trace.jsonl")) page.traces.push_back({name, world::read_trace(file)});
    if (name.ends_with(verbs::kModelRunSuffix)) page.model_runs.push_back(verbs::read_model_run(file));
    if (!name.ends_with(".json")) continue;
    json document = support::read_json_file(file);
    if (name.ends_with(targets::kStudyCaseSuffix))
      page.stories.push_back({name, targets::read_story(Place(document, file.string()))});
    const auto is_copy = [&](const json& other) {
      return other.at("verdicts") == document.at("verdicts") &&
             text_or_empty(other, "command") == text_or_empty(document, "command") &&
             text_or_empty(other, "verb") == text_or_empty(document, "verb") &&
             text_or_empty(other, "file") == text_or_empty(document, "file");
    };
    if (document.is_object() && document.contains("verdicts") && std::ranges::none_of(page.results, is_copy))
      page.results.push_back(std::move(document));
  }
  add_campaigns(folder, page);
  if (page.results.empty() && page.traces.empty() && page.findings.empty())
    throw InputError(folder.string(), "",
                     "expected at least one result (*.json, as --json leaves it) or trace (*.trace.jsonl); "
                     "use --run to run experiments");
  for (const PageTrace& trace : page.traces)
    if (page.experiment.is_null()) page.experiment = trace.trace.experiment;
  constexpr std::array<std::string_view, 6> order{"verify", "explore", "simulate", "attack", "up", "conform"};
  std::stable_sort(page.results.begin(), page.results.end(), [&](const json& a, const json& b) {
    return std::find(order.begin(), order.end(), text_or_empty(a, "verb")) <
           std::find(order.begin(), order.end(), text_or_empty(b, "verb"));
  });
  page.title = "Parley: " + folder.filename().string();
  if (page.experiment.is_object() && page.experiment.contains("protocol"))
    page.title = "Parley: " + text_or_empty(page.experiment, "protocol");
  return page;
}

}  // namespace parley::cli
