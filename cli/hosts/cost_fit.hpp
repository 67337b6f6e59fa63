// The costs that cannot be timed on their own, from a store's measured performance.
#pragma once

#include "cli/hosts/cluster_model.hpp"

namespace parley::cli::hosts {

// Completes `timed`, so that simulate_load reproduces the throughput of a closed loop and the median latency at a light
// load.
Costs fit_costs(const Experiment& store, const Costs& timed, const Performance& peak, const Performance& light,
                const std::atomic<bool>& stop);

}  // namespace parley::cli::hosts
