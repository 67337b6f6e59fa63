// One run of one point, on the hosts of a fleet.
#pragma once

#include <atomic>
#include <filesystem>
#include <optional>

#include "deploy/cluster/conductor.hpp"
#include "deploy/cluster/run_cluster.hpp"
#include "deploy/cluster/run_figures.hpp"
#include "deploy/fleet/fleet.hpp"
#include "deploy/hosts/verbs.hpp"
#include "deploy/node/offer.hpp"
#include "deploy/store/store_command.hpp"
#include "experiment/readers/load_reader.hpp"

namespace parley::deploy::hosts {

struct Job {
  const SweepPoint* point = nullptr;
  std::optional<experiment::LoadSection> load = {};  // none: `up`
  std::optional<Offer> offer = {};                   // that load, unless the protocol is a store
  std::optional<experiment::RunLength> length = {};  // of a QUANTAS document
  double seconds = 0;                                // that the command gives to `up`; 0: none
  bool traces = true;
  std::uint64_t seed = 1;
  std::filesystem::path folder = {};       // for its logs and traces; emptied
  const StagedFinding* finding = nullptr;  // which the nodes are to follow
  // The options of a command that makes only this run, on this machine. Such a load begins even without a quorum.
  std::optional<StoreCommand> alone = {};

  const Experiment& experiment() const { return point->experiment; }
  bool has_generators() const { return load && !offer; }
};

// Servers go round the hosts, and all clients to the last one. So clients share a clock, and the order of their
// operations is known exactly. They are equally far from the first leader at every size of a sweep.
std::vector<std::size_t> place_processes(const Experiment& experiment, std::uint32_t processes, std::size_t hosts);

// details["run"] has `faults`, `nodes`, `timeline` and `clocks` (docs/hosts.md). Throws EnvironmentError.
VerbResult run_job(Fleet& fleet, const Job& job, const Command& command, const std::atomic<bool>& stop,
                   const verbs::ClusterWatch& watch = {});

// For a job with a finding.
VerbResult follow_job(Fleet& fleet, const Job& job, const std::atomic<bool>& stop);

// The same as run_job() without a host, for load/simulated. The check throws InputError for faulty clients.
void check_simulated(const Experiment& store);
VerbResult simulate_job(const Job& job, const std::atomic<bool>& stop);

// The metrics simulated_* of a real run with a load, or a note on why there are none.
void add_simulated_load(const Job& job, const FinishedRun& run, const HostDistances& distances,
                        const std::atomic<bool>& stop, VerbResult& result);

}  // namespace parley::deploy::hosts
