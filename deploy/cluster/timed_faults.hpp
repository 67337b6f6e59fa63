// Whether something changes at a planned time. A load then has no steady state, and covers a fixed span of time.
#pragma once

#include <algorithm>

#include "deploy/cluster/life_cycle.hpp"
#include "experiment/result.hpp"

namespace parley::deploy {

inline bool has_timed_faults(const Experiment& store) {
  return !store.faults.crashes.empty() || !store.faults.pauses.empty() || !store.deploy.kills.empty() || store.churn ||
         !store.joins.empty() || !store.network.partitions.empty() || !store.network.changes.empty() ||
         std::ranges::any_of(store.faults.byzantine, [](const auto& fault) { return fault.from_tick.count > 0; });
}

// From tick 0 of a real run.
inline double seconds_at(const Experiment& experiment, std::uint64_t tick) {
  return static_cast<double>(tick) * static_cast<double>(experiment.deploy.tick_ms) / 1000;
}

// In a TimedEvent about links.
inline constexpr std::uint32_t kNoProcess = UINT32_MAX;

// The faults that nodes inject themselves, by their own clocks, within so many seconds.
std::vector<TimedEvent> faults_of_nodes(const Experiment& experiment, double seconds);
// Those and the launcher's, in order of time.
std::vector<TimedEvent> all_faults(const Experiment& experiment, const FinishedRun& run);

// Keeps them in the result, as the member `faults`, for the page.
void add_timed_faults(const std::vector<TimedEvent>& faults, VerbResult& result);

}  // namespace parley::deploy
