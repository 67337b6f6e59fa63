#include "cli/result/pages.hpp"

#include "cli/report/hosts/plugin.hpp"
#include "cli/report/page.hpp"
#include "cli/report/run_charts.hpp"
#include "cli/result/explained.hpp"
#include "experiment/document.hpp"
#include "explain/views/page_frame.hpp"
#include "support/json_text.hpp"
#include "support/streams.hpp"
#include "targets/studies/run_study.hpp"
#include "verbs/sweep/earlier_sweep.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::cli {
namespace {

std::filesystem::path written(const std::filesystem::path& file, const std::string& text) {
  experiment::write_text(file, text);
  return file;
}

std::filesystem::path write_replay_page(const Command& command, const VerbResult& result) {
  const std::filesystem::path& file = command.files.front();
  std::filesystem::path name = file.stem();
  Page page;
  page.title = "Parley: replay of " + file.filename().string();
  page.results.push_back(experiment::to_json(result));
  if (file.native().ends_with(targets::kStudyCaseSuffix)) {
    const nlohmann::json document = support::read_json_file(file);
    page.experiment = document.at("experiment");
    page.stories.push_back({file.filename().string(), targets::read_story(Place(document, file.string()))});
    name = name.stem();
  } else {
    page.model_runs.push_back(verbs::read_model_run(file));
  }
  return written(command.out / (name += ".html"), to_html(page));
}

std::filesystem::path write_tour_page(const Command& command, const targets::VerbOutcome& tour) {
  const Experiment& experiment = tour.points.front().experiment;
  Page page;
  page.title = experiment.is_study
                   ? fmt::format("Parley: {}", experiment.protocol)
                   : fmt::format("Parley: {}, n = {}, t = {}", experiment.protocol, experiment.n, experiment.t);
  page.experiment = experiment.document;
  for (const VerbResult& result : tour.steps) {
    page.results.push_back(experiment::to_json(result));
    for (const experiment::KeptTrace& kept : result.traces) {
      page.traces.insert(kept.counterexample ? page.traces.begin() : page.traces.end(), {kept.name, kept.trace});
      if (kept.counterexample)
        page.findings.push_back({kept.name, world::is_terse(kept.trace) ? kept.name : explain::viewer_name(kept.name)});
    }
  }
  add_viewers(command, command.out, command.out, page);
  return written(command.out / "index.html", to_html(page));
}

}  // namespace

void write_pages(const Command& command, const targets::VerbOutcome& outcome) {
  const VerbResult& result = outcome.result;
  const auto announce = [&](const char* label, const std::filesystem::path& file) {
    if (!command.quiet) support::say("{}: {}\n", label, file.string());
  };
  switch (outcome.page) {
    case targets::VerbOutcome::Page::kNone:
      return;
    case targets::VerbOutcome::Page::kRealRun:
      return announce("page",
                      written(command.out / (command.verb + "-run.html"), run_page(experiment::without_files(result))));
    case targets::VerbOutcome::Page::kSweep:
      for (const std::filesystem::path& file : store_sweep(result, command.out)) announce("sweep", file);
      return;
    case targets::VerbOutcome::Page::kMeasuredSweep:
      if (!outcome.points.empty())
        announce("page", modules::plugin<HostsPlugin>().write_page(outcome.points, result, command.out));
      if (result.details.contains("prediction")) announce("prediction", command.out / "prediction.csv");
      return;
    case targets::VerbOutcome::Page::kReplayedFile:
      return announce("page", write_replay_page(command, result));
    case targets::VerbOutcome::Page::kTour:
      return announce("page", write_tour_page(command, outcome));
  }
}

std::vector<std::filesystem::path> store_sweep(const VerbResult& result, const std::filesystem::path& folder) {
  Page page;
  page.title = "Parley: a sweep of " + result.file;
  page.results.push_back(experiment::to_json(result));
  const std::vector<std::pair<const char*, std::string>> files{
      {verbs::kSweepTable, verbs::to_csv(result)},
      {verbs::kSweepObject, support::write_json(page.results.front(), 2) + "\n"},
      {verbs::kSweepPage, to_html(page)}};
  verbs::move_sweep_aside(folder);
  std::vector<std::filesystem::path> paths;
  for (const auto& [name, text] : files) {
    paths.push_back(folder / name);
    experiment::write_text(paths.back(), text);
  }
  return paths;
}

}  // namespace parley::cli
