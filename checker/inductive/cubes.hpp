// The formulas that inference chooses from. A lemma says that no elements satisfy a cube: a conjunction of predicates
// and their negations. Predicates may hold quantifiers.
#pragma once

#include <vector>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// Each is searched on its own, since predicates that a proof does not need only lead the search astray.
enum class Dialect {
  kUniversal,   // no quantified predicates
  kStratified,  // only symbols that influence the goals, and quantifiers that together keep queries decidable
  kFull
};

// A cube costs the sum of its predicates' costs, and 1 for each variable.
inline constexpr std::size_t kAtomCost = 2;

struct Predicate {
  Term formula;
  std::vector<VariableId> parameters = {};
  std::vector<SortId> domain = {};
  std::size_t cost = kAtomCost;
  bool negated_only = false;  // in cubes: a true equation or existential is expressed by variables
  bool stratified = false;

  bool belongs_to(Dialect dialect) const {
    return dialect == Dialect::kFull || (dialect == Dialect::kStratified ? stratified : !formula->has_quantifier);
  }
};

struct Literal {
  std::size_t predicate = 0;
  bool positive = true;
  std::vector<std::size_t> arguments = {};  // variables of the cube
};

struct Cube {
  std::vector<SortId> variables;  // some may be unused
  std::vector<Literal> literals;
};

// Both add the variables that they need to the model.
std::vector<Predicate> predicates_of(Model& model);
Term lemma_against(const Cube& cube, const std::vector<Predicate>& predicates, Model& model);

}  // namespace parley::first_order
