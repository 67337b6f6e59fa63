// Evaluates formulas and checks steps on concrete states, without a solver.
#pragma once

#include <optional>
#include <vector>

#include "models/first_order/run.hpp"

namespace parley::first_order {

// Kleene's three-valued logic: 1 and 0 are certain. kUndefined results from an open table entry, an unbound variable,
// a quantifier over the integers, an overflow, or an exhausted budget.
class Evaluator {
 public:
  // `budget` bounds the terms visited over the evaluator's life.
  Evaluator(const Model& model, Universe universe, std::size_t budget = 200'000'000);

  void bind(VariableId variable, Value value) { values_[variable] = value; }
  Value evaluate(const Term& term, const State& before, const State& after);
  Value evaluate(const Term& term, const State& state) { return evaluate(term, state, state); }
  bool exhausted() const { return budget_ == 0; }

  // Checks the axioms and the derived relations.
  Value is_state(const State& state);
  Value is_initial(const State& state);
  // Checks the transition's body and its frame, but not is_state.
  Value is_step(const Step& step, const State& before, const State& after);
  // A stutter or a declared transition between two states. Skips transitions with integer parameters.
  std::optional<Step> find_step(const State& before, const State& after);

 private:
  Value value_of(const Node& node);
  Value lookup(const Node& node);
  Value binary(const Node& node);
  Value quantifier(const Node& node, std::size_t bound);
  Value all_hold(const std::vector<Term>& formulas, const State& state);
  bool find_arguments(Step& step, std::size_t known, const State& before, const State& after);

  const Model& model_;
  Universe universe_;
  std::size_t budget_;
  std::vector<Value> values_;
  const State* before_ = nullptr;
  const State* after_ = nullptr;
  bool probing_ = false;  // quantifiers leave their variables unbound
};

// Whether the run is one that the scenario describes: 1, 0 or kUndefined. Safe on any run.
Value replay(const Model& model, const Scenario& scenario, const Run& run);

// The runs from an initial state that take `steps` steps and end in a state where `formula` is false.
Scenario violation_of(const Model& model, const Term& formula, std::size_t steps);

}  // namespace parley::first_order
