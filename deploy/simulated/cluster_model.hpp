// What `--predict` fits to real runs: the protocol's handlers and the simulator's links, inside a model of the node's
// event loop. `simulate` takes a step when its message arrives. Here a step waits for its thread, and the thread for a
// core, because batches form during those waits, and batches decide the throughput.
#pragma once

#include <atomic>

#include "deploy/simulated/costs.hpp"
#include "experiment/experiment.hpp"
#include "protocols/core/property.hpp"

namespace parley::cli::hosts {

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
  // While it was measured, of the server with the most.
  double cpu_share = 0;
  double disk_share = 0;
  double bytes_per_second = 0;
  bool has_spare_capacity = false;  // see net/store/load_signs.hpp
  bool is_overloaded = false;       // likewise
};

// At `rate` requests per second, or in a closed loop if that is 0. The same arguments give the same result.
// REQUIRES: `store` is the experiment of a store.
SimulatedLoad simulate_cluster(const Experiment& store, const Costs& costs, double rate, std::uint64_t seed,
                               const std::atomic<bool>& stop);

inline Performance simulate_load(const Experiment& store, const Costs& costs, double rate,
                                 const std::atomic<bool>& stop) {
  return simulate_cluster(store, costs, rate, 1, stop).performance;
}

}  // namespace parley::cli::hosts
