// The conditions on graphs whose fault sets are too many to go through: Z3 finds the smallest that break one.
//
// It is asked for closed sets of nodes, and not for paths (closed_sets.hpp).
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/consensus/directed/conditions.hpp"
#include "protocols/core/study.hpp"

namespace parley::directed {

// Whether the Checker can go through all pairs of fault sets of n nodes in reasonable time.
bool is_enumerable(std::uint32_t n, std::uint32_t f);

struct Weakness {
  bool is_known = false;  // false: stopped before the answer was certain
  // With the fewest nodes in the fault sets together; none: the condition holds.
  std::optional<Violation> violation = {};
};

// By Z3. REQUIRES: f < graph.size(). Exponential in f at worst.
Weakness find_faults(Condition condition, const Digraph& graph, std::uint32_t f, const StudyConditions& conditions);

// By the Checker where the sets are few, by Z3 otherwise.
Weakness find_weakness(Condition condition, const Digraph& graph, std::uint32_t f, const StudyConditions& conditions);

// Which conditions a graph satisfies, likewise. None if stopped.
std::optional<ConditionSet> find_satisfied(const Digraph& graph, std::uint32_t f, const StudyConditions& conditions);

}  // namespace parley::directed
