#include "checker/inductive/lanes.hpp"

namespace parley::first_order {

LaneState pack(const Model& model, const Universe& universe, const std::vector<State>& states) {
  std::vector<Lanes> lanes(states.size());
  for (std::size_t lane = 0; lane < Lanes::kCount; ++lane) lanes[lane % states.size()] |= Lanes::only(lane);
  LaneState packed;
  for (SymbolId id = 0; id < model.symbols.size(); ++id) {
    const std::size_t columns = columns_per_entry(universe, model.symbols[id]);
    const bool relation = model.symbols[id].range == kBoolSort;
    LaneTable& table = packed.emplace_back(states[0][id].size() * columns);
    for (std::size_t i = 0; i < states.size(); ++i)
      for (std::size_t k = 0; k < table.size(); ++k)
        if (states[i][id][k / columns] == static_cast<Value>(relation ? 1 : k % columns)) table[k] |= lanes[i];
  }
  return packed;
}

bool uses_integers(const Model& model, const Term& term) {
  return any_node(term, [&](const Node& node) {
    return node.op == Op::kInteger || (node.op == Op::kVariable && model.variables[node.id].sort == kIntSort) ||
           (node.op == Op::kApply && model.symbols[node.id].range == kIntSort);
  });
}

LaneEvaluator::LaneEvaluator(const Model& model, const Universe& universe, const LaneState& before,
                             const LaneState& after)
    : model_(model), universe_(universe), before_(before), after_(after), bindings_(model.variables.size()) {}

Lanes LaneEvaluator::holds(const Node& formula, const Lanes& among) {
  ++work_;
  Lanes open = among;
  switch (formula.op) {
    case Op::kBoolean:
      return formula.value == 1 ? among : Lanes{};
    case Op::kApply:
      return lookup(formula, 0, 0, 0, among);
    case Op::kNot:
      return among ^ holds(*formula.operands[0], among);
    case Op::kAnd:
      for (std::size_t i = 0; i < formula.operands.size() && open; ++i) open = holds(*formula.operands[i], open);
      return open;
    case Op::kOr:
      for (std::size_t i = 0; i < formula.operands.size() && open; ++i) open &= ~holds(*formula.operands[i], open);
      return among ^ open;
    case Op::kEqual:
      return same(*formula.operands[0], *formula.operands[1], among);
    case Op::kForall:
      return always(formula, 0, among);
    case Op::kExists:
      return among ^ always(formula, 0, among);
    default:
      return equals(formula, 1, among);
  }
}

Lanes LaneEvaluator::equals(const Node& term, std::size_t value, const Lanes& among) {
  if (uniform(term)) return bindings_[term.id].value == value ? among : Lanes{};
  if (term.op == Op::kVariable) return (*bindings_[term.id].by_lane)[value] & among;
  ++work_;
  if (exhausted()) return {};
  if (term.op == Op::kIf) {
    const Lanes then = holds(*term.operands[0], among);
    return equals(*term.operands[1], value, then) | equals(*term.operands[2], value, among ^ then);
  }
  if (term.op == Op::kApply && model_.symbols[term.id].range != kBoolSort) return lookup(term, value, 0, 0, among);
  return value == 1 ? holds(term, among) : among ^ holds(term, among);
}

Lanes LaneEvaluator::same(const Node& left, const Node& right, const Lanes& among) {
  if (uniform(left)) return equals(right, bindings_[left.id].value, among);
  if (uniform(right)) return equals(left, bindings_[right.id].value, among);
  const Node* leaf = &left;
  while (leaf->op == Op::kIf) leaf = leaf->operands[1].get();
  SortId sort = leaf->op == Op::kApply ? model_.symbols[leaf->id].range : kBoolSort;
  if (leaf->op == Op::kVariable) sort = model_.variables[leaf->id].sort;
  if (sort == kBoolSort) return among ^ holds(left, among) ^ holds(right, among);
  Lanes result;
  for (std::size_t value = 0; value < universe_[sort]; ++value)
    if (const Lanes lanes = equals(left, value, among)) result |= equals(right, value, lanes);
  return result;
}

Lanes LaneEvaluator::lookup(const Node& node, std::size_t column, std::size_t argument, std::size_t entry,
                            const Lanes& among) {
  const Symbol& symbol = model_.symbols[node.id];
  for (; argument < symbol.domain.size(); ++argument) {
    const Node& operand = *node.operands[argument];
    const std::size_t elements = universe_[symbol.domain[argument]];
    entry *= elements;
    if (uniform(operand)) {
      entry += bindings_[operand.id].value;
      continue;
    }
    Lanes result;
    for (std::size_t value = 0; value < elements; ++value)
      if (const Lanes lanes = equals(operand, value, among))
        result |= lookup(node, column, argument + 1, entry + value, lanes);
    return result;
  }
  return (node.next ? after_ : before_)[node.id][entry * columns_per_entry(universe_, symbol) + column] & among;
}

// Where the body of a universal quantifier is always true, or that of an existential one always false.
Lanes LaneEvaluator::always(const Node& quantifier, std::size_t bound, Lanes among) {
  if (bound == quantifier.bound.size()) {
    const Lanes body = holds(*quantifier.operands[0], among);
    return quantifier.op == Op::kForall ? body : among ^ body;
  }
  const VariableId variable = quantifier.bound[bound];
  for (std::size_t value = 0; value < universe_[model_.variables[variable].sort] && among && !exhausted(); ++value) {
    bind(variable, value);
    among = always(quantifier, bound + 1, among);
  }
  return among;
}

}  // namespace parley::first_order
