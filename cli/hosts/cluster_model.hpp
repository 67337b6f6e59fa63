// A store under load in simulated time: the protocol's handlers and the simulator's links, inside a model of the node's
// event loop. `simulate` takes a step when its message arrives. Here a step waits for its thread, and the thread for a
// core, because batches form during those waits, and batches decide the throughput.
#pragma once

#include <atomic>

#include "cli/hosts/costs.hpp"
#include "experiment/experiment.hpp"

namespace parley::cli::hosts {

// All 0 if nothing was answered.
struct Performance {
  double per_second = 0;
  double p50_ms = 0;
  double p99_ms = 0;
};

// At `rate` requests per second, or in a closed loop if that is 0. The same arguments give the same result.
// REQUIRES: `store` is the experiment of a store.
Performance simulate_load(const Experiment& store, const Costs& costs, double rate, const std::atomic<bool>& stop);

}  // namespace parley::cli::hosts
