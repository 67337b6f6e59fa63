// What is told of one graph: its conditions, the smallest fault sets that break them, the edges that it lacks.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/consensus/directed/conditions.hpp"
#include "studies/directed/study.hpp"

namespace parley::directed {

struct GraphFindings {
  ConditionSet satisfied = {};
  StudyTable table = {};
};

// None if stopped. REQUIRES: f < graph.size().
std::optional<GraphFindings> look_closely(const Digraph& graph, std::uint32_t f, const StudyConditions& conditions);

}  // namespace parley::directed
