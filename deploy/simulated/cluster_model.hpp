// Predicts a cluster under load by simulating it. loaded_simulation.hpp runs the workload of `load` with costs from
// timings of a host (costs.hpp), and cost_fit.hpp fits those that cannot be timed. This header has the model that
// `--predict` fits to real runs.
#pragma once

#include <atomic>

#include "deploy/simulated/costs.hpp"
#include "experiment/experiment.hpp"
#include "protocols/core/property.hpp"

namespace parley::deploy::hosts {

// All 0 if the store stalled.
struct Performance {
  double per_second = 0;
  double p50_ms = 0;
  double p99_ms = 0;
};

struct SimulatedLoad {
  Performance performance = {};
  double seconds = 0;       // of simulated time
  PropertySet judged = {};  // the monitor's `always` properties that such a run can test
  PropertySet tested = {};
  PropertySet broken = {};
};

// At `rate` requests per second, or in a closed loop if that is 0. The same arguments give the same result.
// REQUIRES: `store` is the experiment of a store.
SimulatedLoad simulate_cluster(const Experiment& store, const Costs& costs, double rate, std::uint64_t seed,
                               const std::atomic<bool>& stop);

inline Performance simulate_load(const Experiment& store, const Costs& costs, double rate,
                                 const std::atomic<bool>& stop) {
  return simulate_cluster(store, costs, rate, 1, stop).performance;
}

}  // namespace parley::deploy::hosts
