#include "checker/inductive/encoding.hpp"

#include <utility>

namespace parley::first_order {
namespace {

// Always copies: the move assignment of Z3 4.8.12 leaks the old value.
void overwrite(z3::expr& target, const z3::expr& value) {
  target = value;
}

z3::expr choose(const z3::expr& condition, const z3::expr& then, const z3::expr& otherwise) {
  return condition.is_true() || z3::eq(then, otherwise) ? then : z3::ite(condition, then, otherwise);
}

z3::expr conjoin(const z3::expr& left, const z3::expr& right) {
  return left.is_true() ? right : left && right;
}

// Reads values from a Z3 model.
class Solution final : public Interpretation {
 public:
  Solution(const z3::model& model, const std::vector<z3::sort>& sorts) : model_(model), elements_(sorts.size()) {
    z3::context& context = model.ctx();
    elements_[kBoolSort] = {context.bool_val(false), context.bool_val(true)};
    for (SortId sort = kFirstDeclaredSort; sort < sorts.size(); ++sort) {
      for (unsigned i = 0; i < Z3_model_get_num_sorts(context, model); ++i) {
        if (!Z3_is_eq_sort(context, sorts[sort], Z3_model_get_sort(context, model, i))) continue;
        const z3::expr_vector universe(context, Z3_model_get_sort_universe(context, model, sorts[sort]));
        for (const z3::expr element : universe) elements_[sort].push_back(element);
      }
      if (elements_[sort].empty()) elements_[sort].push_back(model.eval(context.constant("any", sorts[sort]), true));
    }
    for (const std::vector<z3::expr>& elements : elements_) universe_.push_back(elements.size());
  }

  const Universe& universe() const override { return universe_; }

  Value value(const z3::expr& term, SortId sort) const {
    const z3::expr result = model_.eval(term, true);
    if (Value number = 0; sort == kIntSort && result.is_numeral_i64(number)) return number;
    for (std::size_t i = 0; i < elements_[sort].size(); ++i)
      if (z3::eq(result, elements_[sort][i])) return static_cast<Value>(i);
    return kUndefined;
  }

  Table table(z3::expr term, const std::vector<SortId>& domain, SortId range) override {
    Table entries(table_size(universe_, domain));
    for (std::size_t index = 0; index < entries.size(); ++index) {
      z3::expr_vector arguments(term.ctx());
      for (const Value element : tuple_at(universe_, domain, index))
        arguments.push_back(elements_[domain[arguments.size()]][static_cast<std::size_t>(element)]);
      entries[index] = value(term.substitute(arguments), range);
    }
    return entries;
  }

 private:
  const z3::model& model_;
  std::vector<std::vector<z3::expr>> elements_;
  Universe universe_;
};

constexpr std::size_t kMaxDecodedEntries = 100'000;  // of one state

}  // namespace

// Every name gets a suffix, which keeps it apart from the words that SMT-LIB reserves.
Encoding::Encoding(z3::context& context, const Model& model, const Scenario& scenario)
    : context_(context),
      model_(model),
      sorts_{context.bool_sort(), context.int_sort()},
      variables_(model.variables.size(), z3::expr(context)),
      states_(1),
      assertions_(context) {
  for (SortId sort = kFirstDeclaredSort; sort < model.sorts.size(); ++sort)
    sorts_.push_back(context.uninterpreted_sort((model.sorts[sort] + "@sort").c_str()));
  for (SymbolId symbol = 0; symbol < model.symbols.size(); ++symbol) states_[0].push_back(fresh_function(symbol, 0));
  const z3::expr always = context.bool_val(true);
  for (const Term& axiom : model.axioms) require(always, axiom, 0);
  if (scenario.from_initial)
    for (const Term& formula : model.initial) require(always, formula, 0);
  for (const std::vector<Call>& calls : scenario.steps) add_step(calls);
  for (std::size_t state = 0; state < states_.size(); ++state)
    for (const Term& constraint : model.derived) require(always, constraint, state);
  for (const Fact& fact : scenario.facts) require(always, fact.formula, fact.state);
}

z3::expr Encoding::constant(const std::string& name, SortId sort) {
  return context_.constant((name + "$" + std::to_string(constants_++)).c_str(), sorts_[sort]);
}

z3::expr Encoding::formal(SymbolId symbol, std::size_t argument) {
  const z3::sort& sort = sorts_[model_.symbols[symbol].domain[argument]];
  return {context_, Z3_mk_bound(context_, static_cast<unsigned>(argument), sort)};
}

z3::expr Encoding::fresh_function(SymbolId symbol, std::size_t state) {
  const Symbol& declared = model_.symbols[symbol];
  z3::sort_vector domain(context_);
  z3::expr_vector formals(context_);
  for (const SortId sort : declared.domain) {
    domain.push_back(sorts_[sort]);
    formals.push_back(formal(symbol, formals.size()));
  }
  const std::string name = declared.name + "@" + std::to_string(state);
  return context_.function(name.c_str(), domain, sorts_[declared.range])(formals);
}

z3::expr Encoding::encode(const Node& node, std::size_t state) {
  if (node.op == Op::kBoolean) return context_.bool_val(node.value == 1);
  if (node.op == Op::kInteger) return context_.int_val(node.value);
  if (node.op == Op::kVariable) return variables_[node.id];
  z3::expr_vector parts(context_);
  for (const VariableId id : node.bound) {
    const Variable& variable = model_.variables[id];
    parts.push_back(context_.constant((variable.name + "%" + std::to_string(id)).c_str(), sorts_[variable.sort]));
    overwrite(variables_[id], parts.back());
  }
  if (node.op == Op::kForall) return z3::forall(parts, encode(*node.operands[0], state));
  if (node.op == Op::kExists) return z3::exists(parts, encode(*node.operands[0], state));
  for (const Term& operand : node.operands) parts.push_back(encode(*operand, state));
  switch (node.op) {
    case Op::kNot:
      return !parts[0];
    case Op::kAnd:
      return z3::mk_and(parts);
    case Op::kOr:
      return z3::mk_or(parts);
    case Op::kEqual:
      return z3::eq(parts[0], parts[1]) ? context_.bool_val(true) : parts[0] == parts[1];
    case Op::kIf:
      return z3::ite(parts[0], parts[1], parts[2]);
    case Op::kLess:
      return parts[0] < parts[1];
    case Op::kAdd:
      return parts[0] + parts[1];
    case Op::kSubtract:
      return parts[0] - parts[1];
    case Op::kMultiply:
      return parts[0] * parts[1];
    default:
      return states_[node.next ? state + 1 : state][node.id].substitute(parts);
  }
}

void Encoding::require(const z3::expr& condition, const Term& formula, std::size_t state) {
  for (const Term& part : conjuncts(formula)) {
    const z3::expr encoded = encode(*part, state);
    assertions_.push_back(condition.is_true() ? encoded : !condition || encoded);
  }
}

z3::expr Encoding::assigned(const Assignment& assignment, std::size_t state, const z3::expr& otherwise) {
  const Node& target = *assignment.target;
  if (target.has_quantifier || assignment.condition->has_quantifier || assignment.value->has_quantifier)
    return otherwise;
  for (std::size_t i = 0; i < target.operands.size(); ++i)
    if (assignment.binds[i]) overwrite(variables_[target.operands[i]->id], formal(target.id, i));
  z3::expr applies = encode(*assignment.condition, state);
  for (std::size_t i = 0; i < target.operands.size(); ++i)
    if (!assignment.binds[i])
      overwrite(applies, conjoin(applies, formal(target.id, i) == encode(*target.operands[i], state)));
  return choose(applies, encode(*assignment.value, state), otherwise);
}

void Encoding::bind_parameters(const Alternative& alternative) {
  int i = 0;
  for (const VariableId parameter : model_.transitions[alternative.transition].parameters)
    overwrite(variables_[parameter], alternative.arguments[i++]);
}

void Encoding::add_step(const std::vector<Call>& calls) {
  const std::size_t state = steps_.size();
  std::vector<Alternative>& alternatives = steps_.emplace_back();
  z3::expr none_yet = context_.bool_val(true);  // exactly one alternative is taken
  for (const Call& call : calls) {
    const Transition& transition = model_.transitions[call.transition];
    const z3::expr chosen = constant(transition.name, kBoolSort);
    const z3::expr taken = &call == &calls.back() ? none_yet : conjoin(none_yet, chosen);
    overwrite(none_yet, conjoin(none_yet, !chosen));
    z3::expr_vector arguments(context_);
    for (std::size_t i = 0; i < transition.parameters.size(); ++i) {
      const Variable& parameter = model_.variables[transition.parameters[i]];
      arguments.push_back(constant(parameter.name, parameter.sort));
      if (i < call.arguments.size() && call.arguments[i])
        assertions_.push_back(arguments.back() == encode(*call.arguments[i], state));
    }
    alternatives.push_back({call.transition, taken, arguments});
  }
  add_next_state();
  for (const Alternative& alternative : alternatives) {
    bind_parameters(alternative);
    require(alternative.taken, model_.transitions[alternative.transition].body, state);
  }
}

void Encoding::add_next_state() {
  const std::size_t state = states_.size() - 1;
  std::vector<z3::expr> next = states_[state];
  for (const Alternative& alternative : steps_.back()) {
    bind_parameters(alternative);
    const Transition& transition = model_.transitions[alternative.transition];
    const std::vector<Assignment> assignments = assignments_of(transition);
    for (SymbolId symbol = 0; symbol < next.size(); ++symbol) {
      if (!transition.modifies[symbol]) continue;
      z3::expr value = fresh_function(symbol, state + 1);
      for (const Assignment& assignment : assignments)
        if (assignment.target->id == symbol) overwrite(value, assigned(assignment, state, value));
      overwrite(next[symbol], choose(alternative.taken, value, next[symbol]));
    }
  }
  states_.push_back(std::move(next));
}

z3::expr_vector Encoding::at_most(const Universe& bounds) {
  z3::expr_vector formulas(context_);
  for (SortId sort = kFirstDeclaredSort; sort < bounds.size(); ++sort) {
    const z3::expr any = constant("X", sort);
    z3::expr_vector cases(context_);
    for (std::size_t i = 0; i < bounds[sort]; ++i) cases.push_back(any == constant("element", sort));
    if (!cases.empty()) formulas.push_back(z3::forall(any, z3::mk_or(cases)));
  }
  return formulas;
}

std::optional<Run> Encoding::decode(const z3::model& solution) {
  Solution values(solution, sorts_);
  return decode(values);
}

std::optional<Run> Encoding::decode(Interpretation& values) {
  Run run{values.universe()};
  std::size_t entries = 0;
  for (const Symbol& symbol : model_.symbols) entries += table_size(run.universe, symbol.domain);
  if (entries > kMaxDecodedEntries) return std::nullopt;
  for (std::size_t i = 0; i < states_.size(); ++i) {
    State& state = run.states.emplace_back();
    for (SymbolId id = 0; id < model_.symbols.size(); ++id) {
      const Symbol& symbol = model_.symbols[id];
      const bool unchanged = i > 0 && z3::eq(states_[i][id], states_[i - 1][id]);
      state.push_back(unchanged ? run.states[i - 1][id] : values.table(states_[i][id], symbol.domain, symbol.range));
    }
  }
  for (const std::vector<Alternative>& alternatives : steps_) {
    for (const Alternative& alternative : alternatives) {
      if (values.table(alternative.taken, {}, kBoolSort)[0] != 1) continue;
      Step step{alternative.transition};
      int i = 0;
      for (const VariableId parameter : model_.transitions[step.transition].parameters)
        step.arguments.push_back(values.table(alternative.arguments[i++], {}, model_.variables[parameter].sort)[0]);
      run.steps.push_back(std::move(step));
    }
  }
  if (!well_formed(model_, run)) return std::nullopt;
  return run;
}

}  // namespace parley::first_order
