// The network of an experiment, laid over the links of a real node.
#pragma once

#include <chrono>
#include <cstdint>

#include "experiment/experiment.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/shaper.hpp"

namespace parley::cli {

// Set for a node whose first step is to wait for its links.
inline constexpr const char* kAwaitLinksVariable = "PARLEY_AWAIT_LINKS";

// Throws InputError where the network has what is not done to real links: reordering (latencies that differ reorder),
// receive caps, bandwidth in bytes.
void check_shape(const Experiment& experiment);

// For what process `own` sends. Ticks count from now, each `tick` long; loss, latency, partitions, bandwidth and
// synchrony are those of net/sim/links.hpp, as is duplication. REQUIRES: check_shape.
tcp::Shape make_shape(const Experiment& experiment, std::uint32_t processes, ProcessId own,
                      std::chrono::milliseconds tick, std::uint64_t seed);

// NAME=VALUE for the environment of a node: its ticks count from then, so that all nodes, also restarted ones, agree on
// when a partition begins.
std::string tick_zero_setting(std::chrono::steady_clock::time_point tick_zero);

// As the cluster file's network says, where it has one; `options` is complete but for that. Throws InputError.
void shape_links(const tcp::Cluster& cluster, const Experiment& experiment, NodeOptions& options);

}  // namespace parley::cli
