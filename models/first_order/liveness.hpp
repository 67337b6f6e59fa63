// Temporal properties of a first-order model, and their proofs (docs/liveness.md).
#pragma once

#include <string>
#include <vector>

#include "models/first_order/term.hpp"

namespace parley::first_order {

struct NamedFormula {
  std::string name;
  Term formula;
};

// The formula says that `lower` is below `upper`. It reads no mutable symbol.
struct Order {
  VariableId lower = 0;
  VariableId upper = 0;
  Term formula = {};

  Term below(const Term& a, const Term& b) const { return substitute(formula, {lower, upper}, {a, b}); }
};

// An implicit ranking: a function from states to ordinals, of which only comparisons are ever written down.
struct Rank {
  enum class Kind { kFormula, kInteger, kPosition, kTimer, kWhen, kLex, kSum, kEach };

  Kind kind = Kind::kLex;
  std::size_t line = 0;
  Term term = {};  // of kEach: the formula after `within`, or null
  std::vector<Rank> parts = {};
  std::vector<VariableId> variables = {};  // of kEach
  Order order = {};                        // of kPosition, and optionally of kEach
};

// For any values of the variables that meet the condition, the event must come, and then lowers the rank.
struct Helpful {
  std::size_t line = 0;
  std::vector<VariableId> variables = {};
  Term condition = {};
  Term event = {};
};

// An element for which the formula holds at the start, if there is one.
struct Witness {
  VariableId variable = 0;
  Term formula;
};

// The parameters are free in all formulas. In those of the proof, so are the witnesses and `triggered`.
struct Liveness {
  std::string name;
  std::vector<VariableId> parameters = {};
  std::vector<NamedFormula> assumptions = {};  // with those of the whole model
  Term formula = {};
  Term antecedent = make_boolean(true);  // if the formula is an implication

  std::vector<Witness> witnesses = {};
  VariableId triggered = 0;
  std::vector<NamedFormula> invariants = {};
  Rank rank = {};
  std::vector<Helpful> helpful = {};

  Term with_assumptions(const Term& last) const {
    std::vector<Term> all;
    all.reserve(assumptions.size() + 1);
    for (const NamedFormula& assumption : assumptions) all.push_back(assumption.formula);
    all.push_back(last);
    return make_term(Op::kAnd, all);
  }
};

}  // namespace parley::first_order
