#include "verbs/command/instances.hpp"

#include "experiment/settings.hpp"
#include "modules/loaded.hpp"
#include "support/error.hpp"
#include "verbs/command/experiment_of_command.hpp"
#include "verbs/sweep/quantas/quantas.hpp"
#include "verbs/sweep/run_sweep.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::verbs {

std::vector<SweepPoint> read_instances(const Command& command) {
  const std::filesystem::path& file = command.files.front();
  std::vector<SweepPoint> points;
  if (command.verb_has(VerbRow::kCampaign) && !file.string().ends_with(".trace.jsonl")) {
    const nlohmann::json document = document_of(command);
    if (experiment::is_quantas(document)) experiment::refuse_sweep(Place(document, file.string()));
    points = parse_sweep(document, file);
    for (SweepPoint& point : points) {
      std::vector<std::string> pinned = command.settings;
      for (const auto* swept : {&point.at, &point.with})
        for (const auto& [path, unused] : *swept) pinned.push_back(path);
      point.experiment = experiment::with_pins(std::move(point.experiment), pinned);
    }
  } else {
    points.emplace_back().experiment = experiment_of(command);
  }
  select_points(command.own<SweepCommand>().only, points);
  const SweepPoint& first = points.front();
  if (first.at.empty() && (first.experiment.is_plain || first.experiment.is_study)) return points;
  if (command.seed && std::ranges::any_of(first.at, [](const auto& swept) { return swept.first == "seed"; }))
    throw InputError("command line", "--seed", "expected none: the experiment sweeps seed");
  check_points(points);
  for (const SweepPoint& point : points) refuse_missing_links(find_protocol(point.experiment), point.experiment);
  return points;
}

}  // namespace parley::verbs
