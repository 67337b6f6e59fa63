// What the graph formats that declare their nodes have in common.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "net/sim/graph_file.hpp"

namespace parley::sim {

struct DeclaredGraph {
  struct Node {
    std::string_view id;
    std::size_t position = 0;
  };
  struct Link {
    std::string_view source;
    std::string_view target;
    std::size_t position = 0;
    bool directed = false;
  };

  std::vector<Node> nodes;
  std::vector<Link> links;
  bool directed = false;  // if this or any link is, each undirected link becomes two edges
};

// Replaces ids by numbers. `place_of` describes a position for an InputError.
GraphFile number_nodes(const DeclaredGraph& declared, std::string_view file,
                       const std::function<std::string(std::size_t)>& place_of);

// "line N" for a byte offset.
std::string line_of_offset(std::string_view text, std::size_t offset);

}  // namespace parley::sim
