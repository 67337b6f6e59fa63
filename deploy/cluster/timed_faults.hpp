// Whether something changes at a planned time. A load then has no steady state, and covers a fixed span of time.
#pragma once

#include "experiment/experiment.hpp"

namespace parley::cli {

inline bool has_timed_faults(const Experiment& store) {
  return !store.faults.crashes.empty() || !store.faults.pauses.empty() || !store.deploy.kills.empty() || store.churn ||
         !store.joins.empty() || !store.network.partitions.empty() || !store.network.changes.empty();
}

}  // namespace parley::cli
