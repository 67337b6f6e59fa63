// What the times of a run's operations show: a timeline, the distribution of latency, and an outage. A median hides
// all three. `up` reads the times from its nodes' outputs, and `load` from its own requests.
#pragma once

#include <optional>
#include <vector>

#include "deploy/cluster/life_cycle.hpp"

namespace parley::deploy {

// In seconds from tick 0.
struct OperationTime {
  std::optional<double> due;   // none: a commit, which nobody has asked for
  std::optional<double> done;  // none: it never was
};

// Of a measurement between these seconds. The members are `per_second`, with a row for each slice of time,
// `latency_ms`, with pairs of a share and its latency, and `stall`, with `from` and `seconds` of the longest time in
// which operations waited and none completed.
nlohmann::json describe_operations(std::vector<OperationTime> operations, double from, double until);

// Adds the metric longest_stall_ms, and a note if that stall stands out and no planned fault explains it.
void report_stall(const nlohmann::json& described, const Experiment& experiment, const FinishedRun& run,
                  VerbResult& result);

}  // namespace parley::deploy
