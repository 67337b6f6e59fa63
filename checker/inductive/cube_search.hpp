// Finds a cheapest cube that is satisfied in a given state and in no sample.
#pragma once

#include <list>
#include <optional>
#include <vector>

#include "checker/inductive/sample.hpp"
#include "checker/inductive/solver.hpp"

namespace parley::first_order {

struct Evidence {
  Sample sample;
  bool reachable = true;  // or only impossible to exclude within the present cost
};

struct Separation {
  const std::vector<Predicate>& predicates;
  Dialect dialect;
  std::size_t max_cost;
  std::function<bool(const Cube&)> acceptable;
};

// REQUIRES: all lanes of `target` hold the same state.
// Moves the evidence that refutes a cube to the front, and adds its effort to `work`. Gives up on a long search.
std::optional<Cube> separate(Sample& target, std::list<Evidence>& evidence, const Separation& options,
                             const Resources& resources, std::size_t& work);

}  // namespace parley::first_order
