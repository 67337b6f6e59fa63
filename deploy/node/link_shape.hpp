// The network of an experiment, laid over the links of a real node.
#pragma once

#include <chrono>
#include <cstdint>

#include "deploy/node/node_options.hpp"
#include "experiment/experiment.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/shaper.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::deploy {

// Throws InputError where the network has what is not done to real links: reordering (latencies that differ reorder),
// receive caps, bandwidth in bytes.
void check_shape(const Experiment& experiment);

// For what process `own` sends. Ticks count from now, each `tick` long; loss, latency, partitions, bandwidth and
// synchrony are those of net/sim/links.hpp, as is duplication. REQUIRES: check_shape.
// If a launcher has set tick 0 for `cluster_file`, ticks count from then.
tcp::Shape make_shape(const Experiment& experiment, std::uint32_t processes, ProcessId own,
                      std::chrono::milliseconds tick, std::uint64_t seed,
                      const std::filesystem::path& cluster_file = {});

// As the cluster file's network says, where it has one; `options` is complete but for that. Throws InputError.
void shape_links(const tcp::Cluster& cluster, const Experiment& experiment, NodeOptions& options);

}  // namespace parley::deploy
