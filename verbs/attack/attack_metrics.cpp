#include "verbs/attack/attack_metrics.hpp"

#include "checker/campaign/search/effort.hpp"

namespace parley::verbs {

void add_attack_metrics(const faults::CampaignResult& found, VerbResult& result) {
  const faults::Coverage& coverage = found.coverage;
  const auto number = [](std::uint64_t value) { return static_cast<double>(value); };
  result.metrics["runs"] = number(found.runs);
  result.metrics["runs_per_second"] = found.seconds > 0 ? number(found.runs) / found.seconds : 0;
  result.metrics["steps"] = number(coverage.steps);
  result.metrics["deliveries"] = number(coverage.deliveries);
  result.metrics["timers"] = number(coverage.timers);
  result.metrics["crashes"] = number(coverage.crashes);
  result.metrics["restarts"] = number(coverage.restarts);
  result.metrics["withheld"] = number(coverage.withheld);
  result.metrics["duplicated"] = number(coverage.duplicated);
  result.metrics["partitioned_runs"] = number(coverage.partitioned_runs);
  result.metrics["runs_with_clock_drift"] = number(coverage.drifting_runs);
  result.metrics["guided_runs"] = number(coverage.guided_runs);
  if (found.scenarios > 0) result.metrics["twins_scenarios"] = number(found.scenarios);
  result.metrics["abstract_states"] = number(coverage.abstract_states);
  result.metrics["longest_run"] = number(coverage.longest_run);
  result.metrics["latest_tick"] = number(coverage.latest_tick);
  result.metrics["unfinished_runs"] = number(coverage.unfinished_runs);
  for (std::size_t index = 0; index < found.strategy_names.size() && index < coverage.strategy_runs.size(); ++index)
    result.metrics["runs_with_" + found.strategy_names[index]] = number(coverage.strategy_runs[index]);
  for (std::size_t index = 0; index < coverage.schedule_runs.size(); ++index)
    result.metrics["runs_by_" + std::string(faults::kScheduleNames[index])] = number(coverage.schedule_runs[index]);
  for (std::size_t index = 0; index < found.message_kinds.size(); ++index) {
    const std::string& kind = found.message_kinds[index];
    result.metrics["delivered_" + kind] += number(coverage.delivered_kinds[index]);
    if (kind.starts_with("Signed_")) result.metrics["delivered_Signed"] += number(coverage.delivered_kinds[index]);
  }
  result.metrics["excursions"] = number(coverage.excursions);
  result.metrics["rehearsals"] = number(coverage.rehearsals);
  result.metrics["undecided_runs"] = number(coverage.undecided_runs);
  result.metrics["quorum_runs"] = number(coverage.quorum_runs);
  result.metrics["effort"] = faults::effort_of(coverage);
  if (coverage.hosted_calls > 0) {
    result.metrics["hosted_calls"] = number(coverage.hosted_calls);
    result.metrics["new_calls"] = number(coverage.new_calls);
    result.metrics["new_call_parts"] = number(coverage.new_call_parts);
  }
  if (coverage.transitions > 0) result.metrics["systematic_transitions"] = number(coverage.transitions);
  result.metrics["byzantine_steps"] = number(coverage.byzantine_steps);
  result.metrics["abandoned_runs"] = number(coverage.abandoned_runs);
}

}  // namespace parley::verbs
