// One run of a local cluster, from its start to its result.
#pragma once

#include <atomic>
#include <filesystem>

#include "deploy/cluster/judge.hpp"
#include "deploy/cluster/local_cluster.hpp"
#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "verbs/command/listener.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::deploy {

// Runs for so many seconds or, with 0, as the experiment says; or until the stop flag is set. `folder` is emptied.
VerbResult run_cluster(const Experiment& experiment, const ProtocolEntry& entry, const VerbOptions& options,
                       const std::filesystem::path& folder, double seconds,
                       const LocalClusterOptions& cluster_options = {}, const verbs::ClusterWatch& watch = {});

// Whether programs outside can use it through sessions.
bool is_store(const Experiment& experiment);
bool serves_outside(const Experiment& experiment, const ProtocolEntry& entry);

// Empty if this machine can run the experiment as a cluster.
std::string why_too_large(const Experiment& experiment, const ProtocolEntry& entry);

}  // namespace parley::deploy
