#include "models/first_order/evaluator.hpp"

#include <utility>

namespace parley::first_order {
namespace {

// Conjunction if `decisive` is 0, disjunction if it is 1.
Value combine(Value decisive, Value left, Value right) {
  if (left == decisive || right == decisive) return decisive;
  return left == kUndefined ? left : right;
}

Value both(Value left, Value right) {
  return combine(0, left, right);
}

Value matches(Evaluator& evaluator, const Call& call, const Step& step, const State& before) {
  if (call.transition != step.transition) return 0;
  Value result = 1;
  for (std::size_t i = 0; i < call.arguments.size(); ++i) {
    if (!call.arguments[i]) continue;
    const Value value = evaluator.evaluate(call.arguments[i], before);
    result = both(result, value == kUndefined ? value : Value{value == step.arguments[i]});
  }
  return result;
}

}  // namespace

Evaluator::Evaluator(const Model& model, Universe universe, std::size_t budget)
    : model_(model), universe_(std::move(universe)), budget_(budget), values_(model.variables.size(), kUndefined) {}

Value Evaluator::evaluate(const Term& term, const State& before, const State& after) {
  before_ = &before;
  after_ = &after;
  return value_of(*term);
}

Value Evaluator::value_of(const Node& node) {
  if (exhausted()) return kUndefined;
  --budget_;
  switch (node.op) {
    case Op::kBoolean:
    case Op::kInteger:
      return node.value;
    case Op::kVariable:
      return values_[node.id];
    case Op::kApply:
      return lookup(node);
    case Op::kNot: {
      const Value value = value_of(*node.operands[0]);
      return value == kUndefined ? value : 1 - value;
    }
    case Op::kAnd:
    case Op::kOr: {
      const Value decisive = node.op == Op::kOr ? 1 : 0;
      Value result = 1 - decisive;
      for (std::size_t i = 0; i < node.operands.size() && result != decisive; ++i)
        result = combine(decisive, result, value_of(*node.operands[i]));
      return result;
    }
    case Op::kIf: {
      const Value condition = value_of(*node.operands[0]);
      return condition == kUndefined ? condition : value_of(*node.operands[condition == 1 ? 1 : 2]);
    }
    case Op::kForall:
    case Op::kExists:
      return quantifier(node, 0);
    default:
      return binary(node);
  }
}

Value Evaluator::lookup(const Node& node) {
  const std::vector<SortId>& domain = model_.symbols[node.id].domain;
  std::size_t index = 0;
  for (std::size_t i = 0; i < domain.size(); ++i) {
    const Node& operand = *node.operands[i];
    const Value argument = operand.op == Op::kVariable ? values_[operand.id] : value_of(operand);
    if (argument == kUndefined) return kUndefined;
    index = index * universe_[domain[i]] + static_cast<std::size_t>(argument);
  }
  return (node.next ? *after_ : *before_)[node.id][index];
}

Value Evaluator::binary(const Node& node) {
  const Value left = value_of(*node.operands[0]);
  const Value right = left == kUndefined ? left : value_of(*node.operands[1]);
  if (right == kUndefined) return kUndefined;
  if (node.op == Op::kEqual) return left == right ? 1 : 0;
  if (node.op == Op::kLess) return left < right ? 1 : 0;
  Value result = 0;
  if (node.op == Op::kAdd) return __builtin_add_overflow(left, right, &result) ? kUndefined : result;
  if (node.op == Op::kSubtract) return __builtin_sub_overflow(left, right, &result) ? kUndefined : result;
  return __builtin_mul_overflow(left, right, &result) ? kUndefined : result;
}

// Probes the body before each variable is bound: a false premise then cuts off all remaining loops.
Value Evaluator::quantifier(const Node& node, std::size_t bound) {
  const Node& body = *node.operands[0];
  if (probing_ || bound == node.bound.size()) return value_of(body);
  probing_ = true;
  const Value probed = value_of(body);
  probing_ = false;
  if (probed != kUndefined || exhausted()) return probed;
  const VariableId variable = node.bound[bound];
  const SortId sort = model_.variables[variable].sort;
  if (sort == kIntSort) return quantifier(node, bound + 1);
  const Value decisive = node.op == Op::kExists ? 1 : 0;
  Value result = 1 - decisive;
  for (std::size_t element = 0; element < universe_[sort] && result != decisive; ++element) {
    values_[variable] = static_cast<Value>(element);
    result = combine(decisive, result, quantifier(node, bound + 1));
  }
  values_[variable] = kUndefined;
  return result;
}

Value Evaluator::all_hold(const std::vector<Term>& formulas, const State& state) {
  Value result = 1;
  for (std::size_t i = 0; i < formulas.size() && result != 0; ++i) result = both(result, evaluate(formulas[i], state));
  return result;
}

Value Evaluator::is_state(const State& state) {
  return both(all_hold(model_.axioms, state), all_hold(model_.derived, state));
}

Value Evaluator::is_initial(const State& state) {
  return both(is_state(state), all_hold(model_.initial, state));
}

Value Evaluator::is_step(const Step& step, const State& before, const State& after) {
  const Transition& transition = model_.transitions[step.transition];
  for (SymbolId symbol = 0; symbol < before.size(); ++symbol)
    if (!transition.modifies[symbol] && before[symbol] != after[symbol]) return 0;
  for (std::size_t i = 0; i < step.arguments.size(); ++i) bind(transition.parameters[i], step.arguments[i]);
  return evaluate(transition.body, before, after);
}

bool Evaluator::find_arguments(Step& step, std::size_t known, const State& before, const State& after) {
  const Value possible = is_step(step, before, after);
  if (known == step.arguments.size()) return possible == 1;
  if (possible == 0 || exhausted()) return false;
  const SortId sort = model_.variables[model_.transitions[step.transition].parameters[known]].sort;
  for (std::size_t element = 0; element < universe_[sort]; ++element) {
    step.arguments[known] = static_cast<Value>(element);
    if (find_arguments(step, known + 1, before, after)) return true;
  }
  step.arguments[known] = kUndefined;
  return false;
}

std::optional<Step> Evaluator::find_step(const State& before, const State& after) {
  if (before == after) return Step{model_.stutter()};
  for (std::size_t transition = 0; transition < model_.declared_transitions(); ++transition) {
    Step step{transition, std::vector<Value>(model_.transitions[transition].parameters.size(), kUndefined)};
    if (find_arguments(step, 0, before, after)) return step;
  }
  return std::nullopt;
}

Value replay(const Model& model, const Scenario& scenario, const Run& run) {
  if (!well_formed(model, run) || run.steps.size() != scenario.steps.size()) return 0;
  Evaluator evaluator(model, run.universe);
  Value result = scenario.from_initial ? evaluator.is_initial(run.states[0]) : evaluator.is_state(run.states[0]);
  for (std::size_t i = 0; i < run.steps.size() && result != 0; ++i) {
    Value allowed = 0;
    for (const Call& call : scenario.steps[i])
      allowed = combine(1, allowed, matches(evaluator, call, run.steps[i], run.states[i]));
    result = both(result, both(allowed, evaluator.is_state(run.states[i + 1])));
    result = both(result, evaluator.is_step(run.steps[i], run.states[i], run.states[i + 1]));
  }
  for (const Fact& fact : scenario.facts) {
    const State& after = run.states[fact.formula->reads_next ? fact.state + 1 : fact.state];
    if (result != 0) result = both(result, evaluator.evaluate(fact.formula, run.states[fact.state], after));
  }
  return result;
}

Scenario violation_of(const Model& model, const Term& formula, std::size_t steps) {
  return {true, std::vector<std::vector<Call>>(steps, model.any_step()), {{negate(formula), steps}}};
}

}  // namespace parley::first_order
