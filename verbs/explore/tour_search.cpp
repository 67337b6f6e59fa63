#include "verbs/explore/tour_search.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "checker/explore/search.hpp"
#include "experiment/readers/schedule_settings.hpp"
#include "experiment/scope.hpp"
#include "modules/module.hpp"
#include "support/counted.hpp"
#include "verbs/explore/choose_search.hpp"
#include "verbs/explore/faulty_sets.hpp"

namespace parley::verbs {
namespace {

// A witness that the unfinished search has found stays valid.
void keep_earlier_witnesses(VerbResult earlier, VerbResult& result) {
  for (const PropertyVerdict& witnessed : earlier.verdicts)
    for (PropertyVerdict& verdict : result.verdicts)
      if (verdict.property == witnessed.property && verdict.verdict == Verdict::kUnknown &&
          witnessed.verdict == Verdict::kHolds)
        verdict = witnessed;
  for (experiment::KeptTrace& kept : earlier.traces)
    if (std::ranges::count(result.traces, kept.name, &experiment::KeptTrace::name) == 0)
      result.traces.push_back(std::move(kept));
  result.metrics.merge(earlier.metrics);
  result.seconds += earlier.seconds;
}

// Timers may fire at any time in that search, which would convict a protocol that relies on their durations.
bool lacks_timeouts(const ProtocolEntry& entry, const Experiment& experiment, const VerbResult& result) {
  return std::ranges::count(experiment::scope_of(result).limits, "timer_firings", &world::Scope::Item::name) > 0 &&
         !experiment::schedule_settings(experiment).has_timer_budget && !experiment.attack.timed &&
         !modules::loaded_module(entry.name).table->facts.is_synchronous;
}

// Without a budget for timers, the full search sees no view change. A short bounded search does.
VerbResult with_timeouts(const ProtocolEntry& entry, const Experiment& experiment, VerbOptions bounded,
                         VerbResult full) {
  constexpr double kStatesPerEffort = 20'000;  // about a tenth of the campaign's time
  bounded.max_states = 1 + static_cast<std::uint64_t>(kStatesPerEffort * bounded.effort.value_or(kDefaultEffort));
  VerbResult second = explore_faulty_sets(entry, experiment, bounded);
  full.seconds = second.seconds += full.seconds;
  if (std::ranges::any_of(second.traces, &experiment::KeptTrace::counterexample)) return second;
  world::Scope scope;
  const auto bound = second.metrics.find("departures");
  scope.limit(
      "timeouts", true,
      bound == second.metrics.end()
          ? "a second search with timeouts completed no bound"
          : fmt::format("a second search had up to {} timeouts per process and {}", second.metrics["timer_firings"],
                        counted(static_cast<std::uint64_t>(bound->second), "departure")));
  experiment::add_scope(scope, full);
  return full;
}

}  // namespace

VerbResult explore_for_tour(const ProtocolEntry& entry, const Experiment& experiment, VerbOptions options) {
  constexpr std::uint64_t kMemoryMib = 384;
  options.max_memory_mib = kMemoryMib;
  VerbResult full = explore_faulty_sets(entry, experiment, options);
  if (is_bounded_result(full) || std::ranges::any_of(full.traces, &experiment::KeptTrace::counterexample)) return full;
  options.engine = "bounded";
  options.walks = 0;  // the tour has a campaign of its own
  const auto ran_out = [](const PropertyVerdict& verdict) {
    return verdict.reason == experiment::VerdictReason::kMemory;
  };
  if (std::ranges::none_of(full.verdicts, ran_out))
    return lacks_timeouts(entry, experiment, full) ? with_timeouts(entry, experiment, options, std::move(full)) : full;
  VerbResult bounded = explore_faulty_sets(entry, experiment, options);
  keep_earlier_witnesses(std::move(full), bounded);
  return bounded;
}

}  // namespace parley::verbs
