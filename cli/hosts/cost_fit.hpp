// The costs that cannot be timed on their own, from a store's measured performance.
#pragma once

#include "cli/hosts/cluster_model.hpp"

namespace parley::cli::hosts {

// Scales the waits for the disk to `micros`, the mean time of a sync at `servers` real servers. A disk that is written
// without a pause, as it is when it is timed alone, can be several times as quick.
Costs with_real_syncs(Costs timed, double micros, std::uint32_t servers);

// Completes `timed`, so that simulate_load reproduces the throughput of a closed loop and the median latency at a light
// load.
Costs fit_costs(const Experiment& store, const Costs& timed, const Performance& peak, const Performance& light,
                const std::atomic<bool>& stop);

}  // namespace parley::cli::hosts
