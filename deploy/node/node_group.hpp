// Runs the nodes of one operating-system process: a single node, or a group that shares its links.
#pragma once

#include <cstdint>
#include <functional>

#include "deploy/node/node_run.hpp"

namespace parley::deploy {

// What a protocol needs to construct one node. `run` outlives the node.
struct NodeSetup {
  NodeRun& run;
  const tcp::Cluster& cluster;
  tcp::Identity identity;
  std::uint32_t id = 0;
  tcp::NodeOptions options;
  std::function<void(tcp::PeerIndex, ByteView)> on_notice = [](tcp::PeerIndex, ByteView) {};
};

// These functions own the node.
struct NodeControls {
  std::function<void()> start;
  NodeRun::Stop stop;
  std::function<tcp::NodeMetrics()> metrics;
  std::function<void(tcp::PeerIndex, ByteView)> send_notice = [](tcp::PeerIndex, ByteView) {};
  std::function<bool()> has_all_links = {};
  std::function<void()> begin = {};
  // Fires the armed timer whose type has that name, with these choices; false if there is none.
  std::function<bool(std::string_view, std::vector<std::uint64_t>)> fire = {};
};

// Runs node `options.id` and the rest of its group until they are stopped, and returns the exit status. The keys of the
// others are <id>.key beside `options.key`. A group reports as its first node, with the counters of all added up.
int run_node_group(const Experiment& experiment, const NodeOptions& options, const ProcessSet& correct,
                   std::uint32_t processes, const std::function<NodeControls(const NodeSetup&)>& make_node);

}  // namespace parley::deploy
