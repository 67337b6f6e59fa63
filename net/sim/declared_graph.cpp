#include "net/sim/declared_graph.hpp"

#include <algorithm>
#include <unordered_map>

#include "support/error.hpp"

namespace parley::sim {

GraphFile number_nodes(const DeclaredGraph& declared, std::string_view file,
                       const std::function<std::string(std::size_t)>& place_of) {
  if (declared.nodes.size() > kMaxGraphNodes)
    throw InputError(file, "", "expected at most " + std::to_string(kMaxGraphNodes) + " nodes");
  GraphFile graph;
  std::unordered_map<std::string_view, std::uint32_t> numbers;
  for (const auto& [id, position] : declared.nodes)
    if (!numbers.emplace(id, graph.nodes++).second)
      throw InputError(file, place_of(position), "expected each node once, found " + std::string(id) + " twice");
  graph.directed = declared.directed || std::any_of(declared.links.begin(), declared.links.end(),
                                                    [](const auto& link) { return link.directed; });
  for (const DeclaredGraph::Link& link : declared.links) {
    const auto number_of = [&](std::string_view id) {
      if (const auto found = numbers.find(id); found != numbers.end()) return found->second;
      throw InputError(file, place_of(link.position), "expected a node, found none with the id " + std::string(id));
    };
    const Edge edge{number_of(link.source), number_of(link.target)};
    graph.edges.push_back(edge);
    if (graph.directed && !link.directed) graph.edges.emplace_back(edge.second, edge.first);
  }
  return graph;
}

std::string line_of_offset(std::string_view text, std::size_t offset) {
  const std::string_view before = text.substr(0, offset);
  return "line " + std::to_string(1 + std::count(before.begin(), before.end(), '\n'));
}

}  // namespace parley::sim
