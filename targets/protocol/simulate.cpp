// `simulate`: an experiment, or all points of a sweep, each as an experiment of its own.
#include <fmt/format.h>

#include "experiment/machine.hpp"
#include "experiment/ranks.hpp"
#include "experiment/settings.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "targets/protocol/verbs.hpp"
#include "targets/studies/run_study.hpp"
#include "verbs/attack/findings.hpp"
#include "verbs/command/experiment_of_command.hpp"
#include "verbs/command/same_job.hpp"
#include "verbs/sweep/quantas/quantas.hpp"
#include "verbs/sweep/run_sweep.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::targets {

namespace {

// An option would say the same for every point, against what their names say.
void refuse_swept_options(const Command& command, const SweepPoint& point) {
  for (const auto& [path, unused] : point.at) {
    if ((path == "seed" && command.seed) || (path == "runs" && command.runs))
      throw InputError("command line", "--" + path, fmt::format("expected none: the experiment sweeps {}", path));
  }
}

std::vector<SweepPoint> read_simulated_points(const Command& command) {
  const std::filesystem::path& file = command.files.front();
  nlohmann::json document = verbs::document_of(command);
  // Ticks that are typed with the command are how long to run.
  if (document.contains("protocol") &&
      std::ranges::count(command.settings, "max_ticks", experiment::path_of_setting) > 0)
    document.emplace("until", "time");
  std::vector<SweepPoint> points = experiment::is_quantas(document) ? modules::plugin<verbs::QuantasReader>().read(
                                                                          document, file, verbs::QuantasMode::kAbstract)
                                                                    : verbs::parse_sweep(document, file);
  verbs::select_points(command.own<verbs::SweepCommand>().only, points);
  refuse_swept_options(command, points.front());
  if (points.front().experiment.is_study) return points;
  verbs::check_points(points);
  verbs::threads_within_memory(points, 1);
  return points;
}

}  // namespace

VerbOutcome simulate_protocol(const VerbCall& call) {
  const Command& command = call.command;
  guard_memory(call);
  const std::vector<SweepPoint> points = experiment::on_all_ranks([&] { return read_simulated_points(command); });
  verbs::require_same_job(points);
  for (const SweepPoint& point : points)
    for (const std::string& note : point.notes)
      if (!command.quiet) support::complain("warning: " + note);
  VerbOptions options = verbs::verb_options(command, points.front().experiment, call.stop);
  if (points.front().at.empty()) {
    const Experiment& experiment = points.front().experiment;
    if (experiment.is_study) return answer_study(call, experiment, StudyVerb::kSimulate, options);
    call.listener.make_room(experiment, command.verb);
    options.threads = verbs::threads_within_memory(points, options.threads);
    return {verbs::with_scenarios(verbs::find_protocol(experiment).simulate(experiment, options))};
  }
  VerbResult result = verbs::with_scenarios(verbs::simulate_sweep(points, command.seed, options));
  const std::string& swept = points.front().at.front().first;
  if (swept == verbs::kQuantasPath || swept == verbs::kQuantasIdPath)
    modules::plugin<verbs::QuantasReader>().add_metrics(points, result);
  call.listener.make_room(points.front().experiment, command.verb);
  return {.result = std::move(result), .page = VerbOutcome::Page::kSweep};
}

}  // namespace parley::targets
