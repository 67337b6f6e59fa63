// The result of a run's load, from those of its generators.
#pragma once

#include "deploy/hosts/remote_cluster.hpp"

namespace parley::deploy::hosts {

// A generator that is interrupted while it starts leaves none.
bool has_load_results(const RemoteCluster& cluster, const FinishedRun& run);

// After the cluster's files were fetched. Throws EnvironmentError if a generator failed.
VerbResult result_of_load(const Fleet& fleet, const RemoteCluster& cluster, const FinishedRun& run);

// Adds what the servers' `nodes` say of their signatures: batch sizes, and who verified them.
void add_signature_metrics(const nlohmann::json& nodes, VerbResult& result);

}  // namespace parley::deploy::hosts
