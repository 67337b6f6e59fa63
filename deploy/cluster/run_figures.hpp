// The figures of a real run, and those of a simulation of it.
#pragma once

#include "deploy/cluster/life_cycle.hpp"
#include "deploy/node/node_tally.hpp"
#include "experiment/result.hpp"

namespace parley::deploy {

// Counters, operations and latencies, and the member `operations` (operation_times.hpp). `experiment`
// has the faults that the run's trace records.
void add_run_figures(const Experiment& experiment, const FinishedRun& run, const ClusterTally& tally,
                     VerbResult& result);

// Sets the metric completed_percent. Latencies alone would make an attack that fails the slow operations look like a
// gain.
void add_success(double completed, double failed, VerbResult& result);

// The delays of the real network.
struct HostDistances {
  std::vector<std::uint32_t> host_of = {};           // by process
  std::vector<std::vector<double>> one_way_ms = {};  // between hosts
};

// The experiment with the links and the crashes of its run, for the simulator. There is none where messages take less
// than half a tick, since the latency is then that of the CPUs, or where both shaping and distance delay them.
std::optional<Experiment> as_it_ran(Experiment experiment, const FinishedRun& run, const HostDistances& distances);

// The metrics simulated_*, of a run without a load.
void add_simulated_figures(const Experiment& planned, const FinishedRun& run, const HostDistances& distances,
                           const std::atomic<bool>& stop, VerbResult& result);

}  // namespace parley::deploy
