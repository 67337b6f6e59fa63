// What an experiment may change in a graph of channels before it runs.
#pragma once

#include "experiment/readers/channels/channel_file.hpp"

namespace parley::experiment {

// As the victim sees it.
enum class JamDirection : std::uint8_t { kBoth, kOut, kIn };

// The node with the most channels that are enabled in both directions.
std::uint32_t hub_of(const ChannelFile& graph);

// Grows from the hub, each time by the node with the most such channels into the part. Nodes are numbered in that
// order. REQUIRES: 0 < size <= graph.nodes.size().
ChannelFile part_of_graph(const ChannelFile& graph, std::uint32_t size);

// Adds a last node, with a channel to both ends of each of the victim's `targets` largest channels. Returns its
// circular routes as arcs, one over each enabled direction of those.
std::vector<std::vector<std::uint64_t>> attach_jammer(ChannelFile& graph, std::uint32_t victim, std::size_t targets,
                                                      JamDirection direction = JamDirection::kBoth);

}  // namespace parley::experiment
