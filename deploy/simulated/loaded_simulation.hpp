// A protocol under the workload of `load`, in the simulator of `simulate`: the same links, costs and faults.
#pragma once

#include <atomic>

#include "deploy/cluster/timed_faults.hpp"
#include "deploy/simulated/simulated_clients.hpp"
#include "net/sim/run_result.hpp"

namespace parley::deploy::hosts {

struct LoadedRun {
  LoadFigures figures = {};
  sim::RunResult run = {};
  PropertySet judged = {};                     // the properties that such a run can test
  PropertySet sampled = {};                    // those that were checked at only some steps
  std::vector<std::string> missed_kills = {};  // their outputs
  std::vector<TimedEvent> kills = {};
  // Crashes and restarts that the monitor did not expect, and that ended the run. Their ticks mean nothing.
  std::vector<faults::CrashFault> surprises = {};
  std::optional<std::uint64_t> surprised_at = {};  // if steps came after one of them, at that time
  std::uint64_t ended_at = 0;
  bool has_missed_restart = false;  // after a kill
  bool has_idle_kill = false;       // whose process was down
  std::size_t crashed = 0;          // processes that the monitor had to expect, if it could not trust all in turn
  // Under load, of the server with the most.
  double cpu_share = 0;
  double disk_share = 0;
  double bytes_per_second = 0;
  double busy_cores = 0;     // of all processes together
  bool is_given_up = false;  // see LoadPlan::repeats_real_run
};

// Whether one of them is "eventually always".
bool has_settling(std::span<const PropertyInfo> properties, PropertySet some);

// Whether processes come back from churn with their state. The monitor hears them, but never counts them as correct.
bool has_durable_churn(const Experiment& experiment);

// The same arguments give the same result. REQUIRES: `store` is the experiment of a store, and no client is faulty.
LoadedRun run_under_load(const Experiment& store, const experiment::LoadSection& load, std::uint64_t seed,
                         const std::atomic<bool>& stop, double tolerance = LoadPlan().tolerance);
// The same for any plan. With an offer, the protocol takes offered requests.
LoadedRun run_load_plan(const Experiment& store, const LoadPlan& plan, std::uint64_t seed,
                        const std::atomic<bool>& stop);

}  // namespace parley::deploy::hosts
