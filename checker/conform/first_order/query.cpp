#include "checker/conform/first_order/query.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <utility>

namespace parley::conform {
namespace {

using first_order::Op;

constexpr std::size_t kMaxPlanSteps = 200'000;

std::optional<VariableId> first_unbound(const Term& term, const Planner::Slots& slots,
                                        std::vector<VariableId> quantified = {}) {
  if (term->op == Op::kVariable && !slots.contains(term->id) && std::ranges::count(quantified, term->id) == 0)
    return term->id;
  quantified.insert(quantified.end(), term->bound.begin(), term->bound.end());
  for (const Term& operand : term->operands)
    if (const auto variable = first_unbound(operand, slots, quantified)) return variable;
  return std::nullopt;
}

bool is_bound(const Term& term, const Planner::Slots& slots) {
  return !first_unbound(term, slots);
}

bool is_formula(const first_order::Model& model, const Term& term) {
  switch (term->op) {
    case Op::kVariable:
      return model.variables[term->id].sort == first_order::kBoolSort;
    case Op::kApply:
      return model.symbols[term->id].range == first_order::kBoolSort;
    case Op::kIf:
      return is_formula(model, term->operands[1]);
    default:
      return term->op != Op::kInteger && term->op != Op::kAdd && term->op != Op::kSubtract && term->op != Op::kMultiply;
  }
}

// Splits conjunctions and opens existential quantifiers. One without free variables stays whole: one witness is enough.
void add_literal(const Literal& literal, const Planner::Slots& slots, std::vector<Literal>& literals) {
  const auto& [formula, wanted] = literal;
  const bool opens = formula->op == (wanted ? Op::kExists : Op::kForall) && !is_bound(formula, slots);
  if (formula->op == Op::kNot) {
    add_literal({formula->operands[0], !wanted}, slots, literals);
  } else if (opens || formula->op == (wanted ? Op::kAnd : Op::kOr)) {
    for (const Term& operand : formula->operands) add_literal({operand, wanted}, slots, literals);
  } else {
    literals.push_back(literal);
  }
}

// The literal as a disjunction of conjunctions; empty if it is atomic.
std::vector<std::vector<Literal>> cases_of(const first_order::Model& model, const Literal& literal) {
  const auto& [formula, wanted] = literal;
  const std::vector<Term>& parts = formula->operands;
  std::vector<std::vector<Literal>> cases;
  if (formula->op == (wanted ? Op::kOr : Op::kAnd)) {
    for (const Term& part : parts) cases.push_back({{part, wanted}});
  } else if (formula->op == Op::kIf) {
    cases = {{{parts[0], true}, {parts[1], wanted}}, {{parts[0], false}, {parts[2], wanted}}};
  } else if (formula->op == Op::kEqual && is_formula(model, parts[0])) {
    cases = {{{parts[0], true}, {parts[1], wanted}}, {{parts[0], false}, {parts[1], !wanted}}};
  }
  return cases;
}

}  // namespace

struct Planner::Goal {
  std::vector<Literal> literals;
  Slots slots;
  std::vector<VariableId> outputs;
};

BoundTerm Planner::compile(const Term& term, const Slots& slots) {
  BoundTerm compiled{term->op, term->value, term->op == Op::kVariable ? slots.at(term->id) : term->id};
  if (term->bound.empty()) {
    for (const Term& operand : term->operands) compiled.operands.push_back(compile(operand, slots));
    return compiled;
  }
  Slots outer = slots;
  for (const VariableId variable : term->bound) outer.erase(variable);
  compiled.search =
      std::make_shared<const Plan>(plan({{term->operands[0], term->op == Op::kExists}}, std::move(outer), {}));
  return compiled;
}

Plan Planner::plan(const std::vector<Literal>& literals, Slots slots, const std::vector<VariableId>& outputs) {
  Goal goal{{}, std::move(slots), outputs};
  for (const Literal& literal : literals) add_literal(literal, goal.slots, goal.literals);
  std::stable_partition(goal.literals.begin(), goal.literals.end(),
                        [](const Literal& it) { return !it.formula->has_quantifier; });
  return solve(std::move(goal));
}

// Takes the cheapest step: a test, an equation, a scan, a case split, and as the last resort a loop over a sort.
Plan Planner::solve(Goal goal) {
  if (++steps_ > kMaxPlanSteps) throw std::invalid_argument("it splits into too many cases");
  Plan step;
  const auto testable =
      std::ranges::find_if(goal.literals, [&](const Literal& it) { return is_bound(it.formula, goal.slots); });
  const auto open = std::ranges::find_if(goal.outputs, [&](VariableId it) { return !goal.slots.contains(it); });
  if (testable != goal.literals.end()) {
    step = {.kind = Plan::Kind::kTest, .wanted = testable->wanted, .terms = {compile(testable->formula, goal.slots)}};
    goal.literals.erase(testable);
  } else if (goal.literals.empty() && open == goal.outputs.end()) {
    step.kind = Plan::Kind::kYield;
    for (const VariableId output : goal.outputs) step.slots.push_back(goal.slots.at(output));
    return step;
  } else if (goal.literals.empty()) {
    step = enumerate(*open, goal);
  } else if (!try_bind(goal, step) && !try_scan(goal, step)) {
    if (try_branch(goal, step)) return step;
    step = enumerate(first_unbound(goal.literals.front().formula, goal.slots).value_or(0), goal);
  }
  step.next.push_back(solve(std::move(goal)));
  return step;
}

Plan Planner::enumerate(VariableId variable, Goal& goal) {
  const SortId sort = model_.variables[variable].sort;
  if (sort == first_order::kIntSort) throw std::invalid_argument("it quantifies over the integers");
  return {.kind = Plan::Kind::kEnumerate, .id = sort, .slots = {bind(variable, goal.slots)}};
}

bool Planner::try_bind(Goal& goal, Plan& step) {
  for (auto literal = goal.literals.begin(); literal != goal.literals.end(); ++literal) {
    if (literal->formula->op != Op::kEqual || !literal->wanted) continue;
    for (const std::size_t side : {0U, 1U}) {
      const Term variable = literal->formula->operands[side];
      const Term value = literal->formula->operands[1 - side];
      if (variable->op != Op::kVariable || !is_bound(value, goal.slots)) continue;
      step = {.kind = Plan::Kind::kBind, .terms = {compile(value, goal.slots)}};
      step.slots = {bind(variable->id, goal.slots)};
      goal.literals.erase(literal);
      return true;
    }
  }
  return false;
}

// The number of known columns, or -1 if the literal cannot be scanned.
int Planner::scan_score(const Literal& literal, const Slots& slots) const {
  const Term& atom = literal.formula;
  if (atom->op != Op::kApply || !literal.wanted || schema_.is_order[atom->id]) return -1;
  std::vector<VariableId> unknown;
  for (const Term& argument : atom->operands) {
    if (is_bound(argument, slots)) continue;
    if (argument->op != Op::kVariable || std::ranges::count(unknown, argument->id) > 0) return -1;
    unknown.push_back(argument->id);
  }
  return static_cast<int>(atom->operands.size() - unknown.size());
}

bool Planner::try_scan(Goal& goal, Plan& step) {
  const auto score = [&](const Literal& literal) { return scan_score(literal, goal.slots); };
  const auto best = std::ranges::max_element(goal.literals, {}, score);
  if (score(*best) < 0) return false;
  const Term atom = best->formula;
  goal.literals.erase(best);
  std::vector<ColumnOrder>& indexes = schema_.indexes[atom->id];
  ColumnOrder columns = indexes.front();
  const Slots known = goal.slots;
  std::stable_partition(columns.begin(), columns.end(),
                        [&](std::size_t column) { return is_bound(atom->operands[column], known); });
  step = {.kind = Plan::Kind::kScan, .id = atom->id};
  for (const std::size_t column : columns) {
    const Term& argument = atom->operands[column];
    if (is_bound(argument, known)) {
      step.terms.push_back(compile(argument, known));
    } else {
      step.slots.push_back(bind(argument->id, goal.slots));
    }
  }
  step.index = static_cast<std::size_t>(std::ranges::find(indexes, columns) - indexes.begin());
  if (step.index == indexes.size()) indexes.push_back(columns);
  return true;
}

bool Planner::try_branch(const Goal& goal, Plan& step) {
  for (std::size_t at = 0; at < goal.literals.size(); ++at) {
    for (std::vector<Literal>& literals : cases_of(model_, goal.literals[at])) {
      for (std::size_t other = 0; other < goal.literals.size(); ++other)
        if (other != at) literals.push_back(goal.literals[other]);
      step.next.push_back(plan(literals, goal.slots, goal.outputs));
    }
    if (!step.next.empty()) return true;
  }
  return false;
}

}  // namespace parley::conform
