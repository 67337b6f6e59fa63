#include "verbs/attack/attack_shorter.hpp"

#include <ctime>

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/search/effort.hpp"
#include "checker/campaign/shrink/finding.hpp"

namespace parley::verbs {

double effort_of_shrinking(const faults::Finding& finding, const ProtocolTable& table) {
  constexpr double kStepsPerEffort = 1e6;
  constexpr double kHostedStepsPerEffort = 2e5;  // Parley remembers most steps of a candidate
  return static_cast<double>(finding.candidates_tried * finding.events + 4 * finding.recorded_events) /
         (faults::is_hosted(table) ? kHostedStepsPerEffort : kStepsPerEffort);
}

void seek_shorter(const RunCampaign& run_campaign, const Experiment& experiment, const ErasedConfig& config,
                  double effort, faults::Finding& finding) {
  constexpr int kMostCampaigns = 5;
  constexpr double kMostEffort = 1;
  constexpr double kMostEffortForStall = 3;
  constexpr double kMostOverrun = 3;  // of CPU time over effort, as in a campaign
  constexpr std::size_t kShortEnough = 60;
  constexpr std::size_t kShortEnoughStall = 100;
  constexpr std::size_t kLeastShareOfFaults = 10;  // one in so many steps; the others hardly depend on the search
  if (finding.circumstances == nullptr || finding.trace.failure) return;
  faults::CampaignOptions options = finding.circumstances->options;
  if (options.runs_programs || options.opening || options.twins_scenes > 0) return;
  const auto model = faults::campaign::fault_model_of(faults::swarm_space<Erased>(options, config));
  const auto length_of = [&](const faults::Finding& one) {
    return trace_of_finding(experiment, config, one).steps.size();
  };
  const bool is_stall = is_liveness(finding.kind);
  std::size_t length = length_of(finding);
  if (finding.circumstances->least.completion_from * kLeastShareOfFaults < length) return;
  const double patience = faults::patience_with(config.table());
  const double most = std::min(patience * (is_stall ? kMostEffortForStall : kMostEffort),
                               options.effort > 0 ? options.effort : patience * kMostEffort);
  const std::clock_t last = std::clock() + static_cast<std::clock_t>(kMostOverrun * most * CLOCKS_PER_SEC);
  options.properties = {finding.property};
  options.peers = nullptr;
  options.watcher = {};
  options.healthy_steps = model.healthy_steps;
  const double shrinking = effort_of_shrinking(finding, config.table());
  options.effort = (is_stall ? most : std::min(most, kMostCampaigns * (effort + shrinking))) - shrinking;
  for (int made = 0; made < kMostCampaigns && length > (is_stall ? kShortEnoughStall : kShortEnough); ++made) {
    if (options.effort <= 0 || std::clock() > last) return;
    options.seed = Rng(options.seed).next();
    // A run has about twice the steps that it needs. Half of a stall's trace is its healthy phase.
    const std::size_t steps = is_stall ? length : 2 * length;
    if (!model.lockstep && steps < model.most_steps) options.max_steps = static_cast<std::uint32_t>(steps);
    faults::CampaignResult found = run_campaign(experiment, options);
    if (!found.finding || found.finding->property != finding.property) return;
    options.effort -= faults::effort_of(found.coverage) + effort_of_shrinking(*found.finding, config.table());
    const std::size_t other = length_of(*found.finding);
    if (other >= length) continue;
    length = other;
    found.finding->run = finding.run;
    found.finding->trace.seed = finding.trace.seed;
    finding = *std::move(found.finding);
  }
}

}  // namespace parley::verbs
