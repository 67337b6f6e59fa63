// A store under the workload of `load`, in the simulator of `simulate`: the same links, costs and faults.
#pragma once

#include <atomic>

#include "deploy/cluster/timed_faults.hpp"
#include "deploy/simulated/simulated_clients.hpp"
#include "net/sim/run_result.hpp"

namespace parley::cli::hosts {

struct LoadedRun {
  LoadFigures figures = {};
  sim::RunResult run = {};
  PropertySet judged = {};                     // the monitor's `always` properties that such a run can test
  std::vector<std::string> missed_kills = {};  // their outputs
  // Under load, of the server with the most.
  double cpu_share = 0;
  double disk_share = 0;
  double bytes_per_second = 0;
  double busy_cores = 0;  // of all processes together
};

// The same arguments give the same result. REQUIRES: `store` is the experiment of a store, and no client is faulty.
LoadedRun run_under_load(const Experiment& store, const LoadSection& load, std::uint64_t seed,
                         const std::atomic<bool>& stop, double tolerance = LoadPlan().tolerance);

}  // namespace parley::cli::hosts
