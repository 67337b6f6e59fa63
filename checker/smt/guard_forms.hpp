// Guards in disjunctive normal form, within a budget for the whole automaton.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "checker/smt/prop.hpp"

namespace parley {

class GuardForms {
 public:
  // Atoms `sum + constant >= 0` as (number of the sum, constant), ascending. Of one sum only the strongest is kept.
  using Cube = std::vector<std::pair<std::size_t, std::int64_t>>;

  // Throws std::length_error beyond 4,096 cubes, or when the budget is spent.
  std::vector<Cube> cubes_of(const Prop& guard);
  // Some cube of the list follows from this one. False once the budget is spent: subsumption only saves work.
  bool is_subsumed(const Cube& cube, const std::vector<Cube>& list);
  std::vector<LinearExpr> atoms_of(const Cube& cube);

 private:
  std::vector<Cube> product(const std::vector<Cube>& left, const std::vector<Cube>& right);
  std::vector<Cube> minimal(std::vector<Cube> cubes);
  void charge(std::size_t size);

  std::map<std::vector<std::pair<Symbol, std::int64_t>>, std::size_t> numbers_;
  std::vector<LinearExpr> sums_;
  std::size_t size_ = 0;
  std::size_t comparisons_ = 0;
};

}  // namespace parley
