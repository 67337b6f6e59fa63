// A store under load in the simulator, with costs that are fitted to measurements.
#pragma once

#include <atomic>
#include <cstdint>

#include "experiment/experiment.hpp"

namespace parley::cli::hosts {

// Microseconds; see sim::ProcessingCosts.
struct Costs {
  double sign = 0;
  double verify = 0;
  double message = 0;  // to send one, and to receive one
  double wake = 0;
  double sync = 0;
  std::uint64_t cores = 0;
};

struct Performance {
  double per_second = 0;
  double p50_ms = 0;
  double p99_ms = 0;
};

// At `rate` requests per second, or in a closed loop if that is 0. Clients pause between requests so as to offer the
// rate; one that they cannot reach gives the closed loop. REQUIRES: `store` is the experiment of a store.
Performance simulate_load(const Experiment& store, const Costs& costs, double rate, const std::atomic<bool>& stop);

// Finds `message` and `wake` with which the simulator reproduces the throughput of a closed loop and the median latency
// at a light load. Where it is too slow even without them, the cost of signatures or of syncs is lowered instead.
Costs fit_costs(const Experiment& store, const Costs& measured, const Performance& peak, const Performance& light,
                const std::atomic<bool>& stop);

}  // namespace parley::cli::hosts
