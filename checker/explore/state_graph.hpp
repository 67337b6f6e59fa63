// The whole graph of a system in memory: states by number in breadth-first order, kept as they are and compared word by
// word (exact, unlike the seen-set), with their successors. Some 60 bytes a state and four a transition.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "checker/explore/keyed_system.hpp"
#include "checker/explore/search.hpp"
#include "checker/explore/system.hpp"
#include "support/strong_components.hpp"

namespace parley::explore {

class StateGraph {
 public:
  // `system` must outlive the graph.
  explicit StateGraph(System& system) : system_(system), states_(system.width()), slots_(64) {}

  // kExhausted, or the limit that came first: then only the first states have their successors. Looks at
  // max_states, max_bytes, deadline and stop.
  Outcome build(const Limits& limits);

  std::uint32_t size() const { return static_cast<std::uint32_t>(states_.size()); }
  std::size_t initial_count() const { return ordinals_.size(); }
  std::size_t expanded_count() const { return starts_.size() - 1; }
  std::size_t first_edge(std::uint32_t state) const { return starts_[state]; }
  std::uint64_t edge_count() const { return targets_.size(); }
  const std::uint32_t* operator[](std::uint32_t state) const { return states_[state]; }
  // Successors, in the order and with the repetitions of System::expand_fairly().
  std::span<const std::uint32_t> successors(std::uint32_t state) const {
    return {targets_.data() + starts_[state], targets_.data() + starts_[state + 1]};
  }
  // Of the ordinal-th successor, whether the step there is hasty (system.hpp, Fairness).
  bool is_hasty(std::uint32_t state, std::uint32_t ordinal) const { return hasty_[starts_[state] + ordinal]; }
  // A shortest path from an initial state, in ordinals of expand_fairly().
  Path path_to(std::uint32_t state) const;
  std::size_t bytes() const;

 private:
  static constexpr std::uint32_t kNone = 0xffffffff;

  std::uint32_t number(const std::uint32_t* state, std::uint64_t print, std::uint32_t parent);
  void grow();

  System& system_;
  std::size_t key_width_ = key_width_of(system_);
  StateList states_;
  std::vector<std::uint64_t> slots_;     // upper half of a fingerprint, then a number plus one; 0 when empty
  std::vector<std::uint32_t> parents_;   // kNone of initial states
  std::vector<std::uint32_t> ordinals_;  // of initial states among the initial ones
  std::vector<std::size_t> starts_{0};   // of the successors of each state, and the end of the last
  std::vector<std::uint32_t> targets_;
  std::vector<bool> hasty_;  // by target
};

// The strong components of the part of a graph whose states `inside` holds of, and whose steps `takes(state, ordinal)`,
// by R. Tarjan, "Depth-first search and linear graph algorithms", SIAM J. Comput. 1 (1972). `visit` is given the
// members of each component that holds a cycle, one of a single state and a step to itself included.
template <class Inside, class Takes, class Visit>
void for_each_cyclic_component(const StateGraph& graph, Inside inside, Takes takes, Visit visit) {
  const auto returns_at_once = [&](std::uint32_t state) {
    const std::span<const std::uint32_t> next = graph.successors(state);
    for (std::uint32_t ordinal = 0; ordinal < next.size(); ++ordinal)
      if (next[ordinal] == state && takes(state, ordinal)) return true;
    return false;
  };
  const auto successor = [&](std::uint32_t state, std::uint32_t& ordinal) -> std::optional<std::uint32_t> {
    for (const std::span<const std::uint32_t> next = graph.successors(state); ordinal < next.size(); ++ordinal)
      if (takes(state, ordinal) && inside(next[ordinal])) return next[ordinal++];
    return std::nullopt;
  };
  const auto close = [&](std::span<const std::uint32_t> members, bool) {
    if (members.size() > 1 || returns_at_once(members.front())) visit(members);
    return true;
  };
  StrongComponents search(graph.size());
  for (std::uint32_t root = 0; root < graph.size(); ++root)
    if (inside(root)) search.search_from(root, successor, close);
}

}  // namespace parley::explore
