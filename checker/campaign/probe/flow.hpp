// Turns the counters of one function into the counts of all its arcs. GCC counts only the arcs outside a spanning
// tree; what enters a block leaves it, which gives the others.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checker/campaign/probe/notes.hpp"

namespace parley::faults {

class FlowSolver {
 public:
  explicit FlowSolver(const FlowGraph& graph);

  std::size_t counters() const { return counted_.size(); }
  // By arc; valid until the next call. REQUIRES: counters() of them.
  std::span<const std::int64_t> solve(std::span<const std::int64_t> counters);

 private:
  struct Edge {
    std::uint32_t arc = 0;
    std::uint32_t near = 0;  // counted: its source; derived: the end whose other arcs are all known by then
    std::uint32_t far = 0;
    bool leaves_near = true;
  };

  std::vector<Edge> counted_;
  std::vector<Edge> derived_;
  std::vector<std::int64_t> surplus_;  // by block: inflow less outflow
  std::vector<std::int64_t> counts_;
};

// The arcs that can be taken without an exception.
std::vector<std::uint32_t> ordinary_arcs(const FlowGraph& graph);

}  // namespace parley::faults
