// Graphs in published formats (docs/graphs.md). The parsers take normalized text (support/text_file.hpp) and throw
// InputError with the place.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/sim/graphs.hpp"

namespace parley::sim {

inline constexpr std::uint32_t kMaxGraphNodes = 1'000'000;

struct GraphFile {
  std::uint32_t nodes = 0;  // as declared; of an edge list one more than the largest process number
  std::vector<Edge> edges;  // each from, to; of an undirected edge once
  bool directed = false;    // of an edge list false
  std::vector<std::string> warnings = {};
  std::vector<std::uint64_t> capacities = {};  // by edge, in satoshis; only from parse_lnd_channels
  std::vector<std::pair<bool, bool>> disabled = {};  // likewise: whether each end refuses to send
};

// One edge per line. Ids that fit 0 .. n-1 are process numbers, and those that fit 1 .. n are shifted. Other numbers
// are ranked, and names are numbered in order of appearance. `n` is 0 if unknown. `has_header` overrides detection.
GraphFile parse_edge_list(std::string_view text, std::string_view file, std::uint32_t n,
                          std::optional<bool> has_header = std::nullopt);

// In the other formats, nodes are processes 0, 1, ... in order of declaration.

// Nested graphs are flattened. A group node is a process only if it has an edge, or if `n` counts all group nodes.
GraphFile parse_graphml(std::string_view text, std::string_view file, std::uint32_t n = 0);

GraphFile parse_gml(std::string_view text, std::string_view file);

// The output of `lncli describegraph`: each channel is an undirected edge.
GraphFile parse_lnd_graph(std::string_view text, std::string_view file);
// The same, and every channel must have a capacity.
GraphFile parse_lnd_channels(std::string_view text, std::string_view file);

}  // namespace parley::sim
