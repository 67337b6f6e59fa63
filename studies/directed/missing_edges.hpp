// The fewest edges that a larger graph lacks for a condition: what every answer must have, and Z3 that finds the fewest
// edges with all of it.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/study.hpp"
#include "studies/directed/model/closed_sets.hpp"

namespace parley::directed {

// Steps and not seconds, so that findings do not depend on the machine.
struct MissingEdgesLimits {
  std::uint32_t rounds = 300;                       // questions to Z3
  unsigned solver_steps = 10'000'000;               // of all of them, as Z3 counts
  std::uint64_t pairs = 400'000'000;                // of sets of nodes, compared; as many again if the search gave up
  std::uint64_t graphs = 300;                       // in which Z3 looks for faults, where sets are too many; likewise
  std::uint32_t most_set_nodes = kMostClosedNodes;  // more are for Z3
};

struct MissingEdges {
  std::uint32_t at_least = 0;         // so many are missing for certain
  std::optional<Digraph> found = {};  // satisfies the condition, with the fewest edges more that were found
};

// `found` has `at_least` edges more than the graph unless stopped, or the limits were too narrow. None if even the
// complete graph breaks the condition, or nothing was found. REQUIRES: f < graph.size().
MissingEdges find_missing_edges(Condition condition, const Digraph& graph, std::uint32_t f,
                                const MissingEdgesLimits& limits, const StudyConditions& conditions);

}  // namespace parley::directed
