// The costs that cannot be timed on their own, from a store's measured performance.
#pragma once

#include "deploy/simulated/cluster_model.hpp"

namespace parley::deploy::hosts {

struct CostFit {
  Costs costs;
  double peak_ratio = 0;   // of the simulated throughput to the measured one
  double light_ratio = 0;  // the same for the median latency

  bool is_poor() const;
};

// Completes `timed`, so that simulate_load comes close to the throughput of a closed loop and the median latency at a
// light load.
CostFit fit_costs(const Experiment& store, const Costs& timed, const Performance& peak, const Performance& light,
                  const std::atomic<bool>& stop);

}  // namespace parley::deploy::hosts
