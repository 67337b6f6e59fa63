#include "checker/campaign/probe/flow.hpp"

#include <algorithm>

namespace parley::faults {

FlowSolver::FlowSolver(const FlowGraph& graph) : surplus_(graph.lines.size()), counts_(graph.arcs.size()) {
  std::vector<std::vector<Edge>> tree(graph.lines.size());
  for (std::uint32_t index = 0; index < graph.arcs.size(); ++index) {
    const FlowArc& arc = graph.arcs[index];
    const std::uint32_t to = arc.to == 1 ? 0 : arc.to;  // the exit flows back into the entry
    if (arc.has_counter) {
      counted_.push_back({index, arc.from, to});
    } else {
      tree[to].push_back({index, arc.from, to, true});
      tree[arc.from].push_back({index, to, arc.from, false});
    }
  }
  if (tree.empty()) return;
  std::vector<bool> is_seen(tree.size());
  const auto expand = [&](std::uint32_t block) {
    is_seen[block] = true;
    for (const Edge& edge : tree[block])
      if (!is_seen[edge.near]) derived_.push_back(edge);
    tree[block].clear();
  };
  expand(0);
  for (std::size_t next = 0; next < derived_.size();) expand(derived_[next++].near);
  std::reverse(derived_.begin(), derived_.end());
}

std::span<const std::int64_t> FlowSolver::solve(std::span<const std::int64_t> counters) {
  std::fill(surplus_.begin(), surplus_.end(), 0);
  for (std::size_t index = 0; index < counted_.size(); ++index) {
    const Edge& edge = counted_[index];
    counts_[edge.arc] = counters[index];
    surplus_[edge.near] -= counters[index];
    surplus_[edge.far] += counters[index];
  }
  for (const Edge& edge : derived_) {
    counts_[edge.arc] = edge.leaves_near ? surplus_[edge.near] : -surplus_[edge.near];
    surplus_[edge.far] += surplus_[edge.near];
  }
  return counts_;
}

std::vector<std::uint32_t> ordinary_arcs(const FlowGraph& graph) {
  std::vector<std::vector<std::uint32_t>> leaving(graph.lines.size());
  for (std::uint32_t index = 0; index < graph.arcs.size(); ++index) leaving[graph.arcs[index].from].push_back(index);
  std::vector<std::uint32_t> found;
  const auto expand = [&](std::uint32_t block) {
    // A call goes on by falling through; its other arcs are exceptions.
    const bool calls = std::ranges::any_of(leaving[block], [&](std::uint32_t arc) { return graph.arcs[arc].is_fake; });
    for (const std::uint32_t arc : leaving[block])
      if (!calls || (graph.arcs[arc].falls_through && !graph.arcs[arc].is_fake)) found.push_back(arc);
    leaving[block].clear();
  };
  if (!leaving.empty()) expand(0);
  for (std::size_t next = 0; next < found.size();) expand(graph.arcs[found[next++]].to);
  return found;
}

}  // namespace parley::faults
