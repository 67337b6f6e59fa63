// `report`: the page of a folder of results; with --run, of a folder of experiments, which are carried out first.
#include <algorithm>
#include <chrono>
#include <fmt/format.h>

#include "cli/console/console.hpp"
#include "cli/report/page.hpp"
#include "cli/result/explained.hpp"
#include "cli/verbs/verbs.hpp"
#include "explain/views/diagram.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "targets/studies/run_study.hpp"
#include "verbs/command/settle.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::cli {

namespace {

struct ReportPart {
  std::filesystem::path file;
  bool is_sweep = false;  // which only `simulate` takes
};

// All are read before the first is begun.
std::vector<ReportPart> report_parts(const std::filesystem::path& given) {
  std::vector<ReportPart> parts;
  if (std::filesystem::is_directory(given)) {
    for (const auto& entry : std::filesystem::directory_iterator(given))
      if (entry.is_regular_file() && entry.path().extension() == ".json") parts.push_back({entry.path()});
  } else {
    parts.push_back({given});
  }
  if (parts.empty()) throw InputError(given.string(), "", "expected at least one experiment (*.json)");
  std::ranges::sort(parts, {}, &ReportPart::file);
  for (ReportPart& part : parts) {
    std::vector<SweepPoint> points = verbs::read_sweep(part.file, {});
    const Experiment& first = points.front().experiment;
    first.is_study ? modules::find_study(first).validate(first) : verbs::check_points(points);
    part.is_sweep = !points.front().at.empty();
  }
  return parts;
}

// Into a folder of its name; its page is linked from `index`.
PropertyVerdict run_part(const ReportPart& part, Command command, const std::atomic<bool>& stop, Page& index) {
  const std::string name = part.file.stem().string();
  if (stop) return {name, Verdict::kUnknown, 0, "not begun"};
  command.verb = part.is_sweep ? "simulate" : "tour";
  command.files = {part.file};
  command.out /= name;
  command.json.reset();
  command.quiet = true;
  const auto begin = std::chrono::steady_clock::now();
  const int status = run_on_console(command, stop);
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
  index.links.push_back({name, name + "/" + (part.is_sweep ? verbs::kSweepPage : "index.html")});
  const Verdict failed = status == experiment::kExitViolated ? Verdict::kViolated : Verdict::kUnknown;
  return {name, status == experiment::kExitHolds ? Verdict::kHolds : failed, took.count(), command.verb};
}

Page run_parts(const Command& command, const std::atomic<bool>& stop, VerbResult& result) {
  Page index;
  index.title = "Parley: " + result.file;
  for (const ReportPart& part : report_parts(command.files.front())) {
    const PropertyVerdict& verdict = result.verdicts.emplace_back(run_part(part, command, stop, index));
    result.seconds += verdict.seconds;
    if (!command.quiet)
      support::say("{:<32} {:<9} {:>7.1f} s  {}\n", verdict.property, to_string(verdict.verdict), verdict.seconds,
                   verdict.note);
    support::flush_output();
  }
  verbs::settle_result(command, result);
  index.results.push_back(experiment::to_json(result));
  return index;
}

}  // namespace

int run_report(const Command& command, const std::atomic<bool>& stop) {
  const std::filesystem::path folder = command.files.front();
  const ReportOptions& given = command.own<ReportOptions>();
  const std::filesystem::path file = (command.out_given || given.run ? command.out : folder) / "index.html";
  VerbResult result = verbs::empty_result(command.verb, folder);
  Page page = given.run ? run_parts(command, stop, result) : read_page(folder);
  if (!given.run)
    for (auto* links : {&page.links, &page.findings})
      for (PageLink& link : *links) link.path = std::filesystem::proximate(folder / link.path, file.parent_path());
  page.notes = given.notes;
  add_viewers(command, folder, file.parent_path(), page);
  experiment::write_text(file, to_html(page));
  for (const PageLink& finding : page.findings)
    if (!command.quiet) support::say("finding: {}\n", explain::printable(finding.text));
  result.metrics["findings"] = static_cast<double>(page.findings.size());
  if (!command.quiet) support::say("page: {}\n", file.string());
  result.metrics["results"] = static_cast<double>(given.run ? page.links.size() : page.results.size());
  result.metrics["traces"] = static_cast<double>(page.traces.size());
  experiment::store(result, command.out, command.json);
  return experiment::exit_status(result);
}

}  // namespace parley::cli
