#include "checker/inductive/clauses.hpp"

#include <algorithm>
#include <utility>

namespace parley::first_order {
namespace {

constexpr std::size_t kMaxGates = 500'000;

z3::expr with_sign(const z3::expr& formula, bool positive) {
  return positive ? formula : !formula;
}

std::size_t position_in(const std::vector<std::size_t>& list, std::size_t item) {
  return static_cast<std::size_t>(std::find(list.begin(), list.end(), item) - list.begin());
}

}  // namespace

SortId Clauses::sort_id(const z3::sort& sort) {
  for (SortId id = 0; id < sorts_.size(); ++id)
    if (id != kIntSort && z3::eq(sort, sorts_[id])) return id;
  supported_ = false;
  return kBoolSort;
}

std::size_t Clauses::function_id(const z3::func_decl& declaration) {
  const auto [entry, added] = known_.emplace(declaration.id(), functions_.size());
  if (added) {
    functions_.push_back({declaration, {}, sort_id(declaration.range())});
    for (unsigned i = 0; i < declaration.arity(); ++i)
      functions_.back().domain.push_back(sort_id(declaration.domain(i)));
  }
  return entry->second;
}

void Clauses::classify(Gate& gate) {
  const z3::func_decl declaration = gate.term.decl();
  const Z3_decl_kind kind = declaration.decl_kind();
  gate.id = kind == Z3_OP_UNINTERPRETED ? function_id(declaration) : std::size_t{kind == Z3_OP_TRUE};
  if (kind == Z3_OP_UNINTERPRETED) gate.op = Op::kApply;
  if (kind == Z3_OP_NOT) gate.op = Op::kNot;
  if (kind == Z3_OP_AND) gate.op = Op::kAnd;
  if (kind == Z3_OP_OR) gate.op = Op::kOr;
  if (kind == Z3_OP_EQ) gate.op = Op::kEqual;
  if (kind == Z3_OP_ITE) gate.op = Op::kIf;
  if (gate.op == Op::kBoolean && kind != Z3_OP_TRUE && kind != Z3_OP_FALSE) supported_ = false;
}

std::size_t Clauses::compile(const z3::expr& term) {
  if (const auto found = known_.find(term.id()); found != known_.end()) return found->second;
  Gate gate{term};
  if (term.is_quantifier()) {
    gate.op = term.is_forall() ? Op::kForall : Op::kExists;
    gate.quantified = true;
    gate.operands.push_back(compile(term.body()));
  } else if (term.is_app()) {
    classify(gate);
    for (unsigned i = 0; i < term.num_args(); ++i) gate.operands.push_back(compile(term.arg(i)));
  }
  const std::size_t above = gate.op == Op::kApply && functions_[gate.id].range != kBoolSort ? 1 : 0;
  for (const std::size_t index : gate.operands) {
    const Gate& operand = gates_[index];
    gate.quantified |= operand.quantified;
    for (std::size_t i = 0; i < operand.variables.size(); ++i) {
      const std::size_t at = position_in(gate.variables, operand.variables[i]);
      if (at == gate.variables.size()) {
        gate.variables.push_back(operand.variables[i]);
        gate.nesting.push_back(0);
      }
      gate.nesting[at] = std::max(gate.nesting[at], operand.nesting[i] + above);
    }
  }
  if ((gate.quantified && (gate.op == Op::kApply || !term.is_bool())) || gates_.size() > kMaxGates) supported_ = false;
  gates_.push_back(std::move(gate));
  return known_[term.id()] = gates_.size() - 1;
}

z3::expr Clauses::fresh_variable(const z3::sort& sort) {
  z3::expr variable = sort.ctx().constant(("X!" + std::to_string(names_++)).c_str(), sort);
  known_[variable.id()] = gates_.size();
  gates_.push_back({variable, Op::kVariable, sort_id(sort), {}, {gates_.size()}, {0}});
  return variable;
}

// A new function, applied to the free variables of the formula.
z3::expr Clauses::fresh_function_of(const z3::expr& formula, const z3::sort& range) {
  z3::sort_vector domain(range.ctx());
  z3::expr_vector arguments(range.ctx());
  const std::size_t gate = compile(formula);
  for (const std::size_t variable : gates_[gate].variables) {
    arguments.push_back(gates_[variable].term);
    domain.push_back(sorts_[gates_[variable].id]);
  }
  return range.ctx().function(("skolem!" + std::to_string(names_++)).c_str(), domain, range)(arguments);
}

void Clauses::add(const z3::expr& formula, std::size_t origin) {
  origin_ = origin;
  add_disjunction({}, formula);
}

void Clauses::flatten(const z3::expr& formula, bool positive, Disjuncts& disjuncts) {
  if (disjuncts.size() > kMaxGates) supported_ = false;
  if (!supported_) return;
  if (formula.is_not()) return flatten(formula.arg(0), !positive, disjuncts);
  if (!(positive ? formula.is_or() : formula.is_and())) return disjuncts.push_back(with_sign(formula, positive));
  for (unsigned i = 0; i < formula.num_args(); ++i) flatten(formula.arg(i), positive, disjuncts);
}

// Adds `plain` or `formula`. Of several quantified disjuncts, each is named by a new relation that implies it.
void Clauses::add_disjunction(Disjuncts plain, const z3::expr& formula) {
  Disjuncts disjuncts;
  Disjuncts quantified;
  flatten(formula, true, disjuncts);
  for (const z3::expr& disjunct : disjuncts) {
    if (disjunct.is_true()) return;
    const std::size_t gate = compile(disjunct);
    (gates_[gate].quantified ? quantified : plain).push_back(disjunct);
  }
  if (!supported_) return;
  if (quantified.size() == 1) return split(plain, quantified[0], true);
  for (const z3::expr& disjunct : quantified) {
    plain.push_back(fresh_function_of(disjunct, sorts_[kBoolSort]));
    split({!plain.back()}, disjunct, true);
  }
  emit(plain);
}

// REQUIRES: the formula holds a quantifier and, with its sign, is no disjunction.
void Clauses::split(const Disjuncts& plain, const z3::expr& formula, bool positive) {
  if (formula.is_not()) return split(plain, formula.arg(0), !positive);
  z3::context& context = formula.ctx();
  if (formula.is_quantifier()) {
    z3::expr_vector values(context);
    for (unsigned i = Z3_get_quantifier_num_bound(context, formula); i-- > 0;) {  // in de Bruijn order
      const z3::sort sort(context, Z3_get_quantifier_bound_sort(context, formula, i));
      values.push_back(formula.is_forall() == positive ? fresh_variable(sort) : fresh_function_of(formula, sort));
    }
    add_disjunction(plain, with_sign(formula.body().substitute(values), positive));
  } else if (formula.is_eq() || formula.is_ite()) {
    const z3::expr otherwise = formula.is_eq() ? !formula.arg(1) : formula.arg(2);
    add_disjunction(plain, !formula.arg(0) || with_sign(formula.arg(1), positive));
    add_disjunction(plain, formula.arg(0) || with_sign(otherwise, positive));
  } else {
    for (unsigned i = 0; i < formula.num_args(); ++i) add_disjunction(plain, with_sign(formula.arg(i), positive));
  }
}

// Binds next the variables of the disjunct that lacks the fewest, so that true disjuncts prune early. Relations
// are sparse, so negated ones prune best.
void Clauses::emit(const Disjuncts& disjuncts) {
  z3::expr_vector parts(sorts_[kBoolSort].ctx());
  std::vector<std::size_t> waiting;
  for (const z3::expr& disjunct : disjuncts) {
    parts.push_back(disjunct);
    waiting.push_back(compile(disjunct));
  }
  Clause clause{origin_, compile(z3::mk_or(parts))};
  std::vector<std::size_t> bound;
  const auto unbound = [&](std::size_t variable) { return position_in(bound, variable) == bound.size(); };
  while (true) {
    std::vector<std::size_t>& ready = clause.ready.emplace_back();
    std::ptrdiff_t fewest = 0;
    std::size_t next = 0;
    for (const std::size_t gate : std::exchange(waiting, {})) {
      const std::vector<std::size_t>& variables = gates_[gate].variables;
      const std::ptrdiff_t lacking = std::count_if(variables.begin(), variables.end(), unbound);
      (lacking == 0 ? ready : waiting).push_back(gate);
      const std::ptrdiff_t cost = gates_[gate].op == Op::kNot ? lacking : lacking + 2;
      if (lacking == 0 || (fewest > 0 && fewest <= cost)) continue;
      fewest = cost;
      next = *std::find_if(variables.begin(), variables.end(), unbound);
    }
    if (waiting.empty()) break;
    bound.push_back(next);
    clause.order.push_back(position_in(gates_[clause.body].variables, next));
  }
  clauses_.push_back(std::move(clause));
}

}  // namespace parley::first_order
