// When a real run may begin and end, here and on hosts.
#pragma once

#include <algorithm>

#include "experiment/experiment.hpp"

namespace parley::cli {

// Whether all servers are there at tick 0, so that each can wait for its links to them.
inline bool begins_with_all(const Experiment& experiment) {
  return experiment.joins.empty() &&
         std::ranges::none_of(experiment.faults.crashes, [](const auto& crash) { return crash.at_tick.count == 0; });
}

// The seconds until shaped links have made their last planned change within `limit`. A run that has not reached it
// has tested nothing of that change.
inline double seconds_of_link_plan(const Experiment& experiment, double limit) {
  double last = 0;
  const auto seconds = [&](std::uint64_t tick) {
    return static_cast<double>(tick) * static_cast<double>(experiment.deploy.tick_ms) / 1000;
  };
  for (const sim::Partition& cut : experiment.network.partitions)
    if (seconds(cut.from_tick) < limit) last = std::max(last, seconds(cut.until_tick));
  for (const sim::LinkChange& change : experiment.network.changes)
    if (seconds(change.at_tick) < limit) last = std::max(last, seconds(change.at_tick));
  return experiment.deploy.shape ? std::min(last, limit) : 0;
}

}  // namespace parley::cli
