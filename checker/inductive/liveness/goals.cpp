#include "checker/inductive/liveness/goals.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "checker/inductive/liveness/ranking.hpp"

namespace parley::first_order {
namespace {

// What holds in all states if the formula holds in the first. With `is_late`: in all states from some state on.
Term lasting_part(const Model& model, const Term& formula, bool is_late, bool positive = true) {
  if (model.is_rigid(formula)) return positive ? formula : negate(formula);
  if (formula->op == Op::kNot) return lasting_part(model, formula->operands[0], is_late, !positive);
  if (formula->op == Op::kEventually) {
    if (!positive) return negate(formula);
    return is_late ? lasting_part(model, formula->operands[0], true) : make_boolean(true);
  }
  if (!formula->bound.empty()) {
    const bool is_universal = (formula->op == Op::kForall) == positive;
    // Infinitely many elements, each with a time of its own, may have no common time.
    const bool has_one_time = !is_universal || std::ranges::all_of(formula->bound, [&](VariableId id) {
      return model.finite.contains(model.variables[id].sort);
    });
    return quantify(is_universal ? Op::kForall : Op::kExists, formula->bound,
                    lasting_part(model, formula->operands[0], is_late && has_one_time, positive));
  }
  if (formula->op != Op::kAnd && formula->op != Op::kOr) return make_boolean(true);
  std::vector<Term> parts;
  for (const Term& operand : formula->operands) parts.push_back(lasting_part(model, operand, is_late, positive));
  return make_term((formula->op == Op::kAnd) == positive ? Op::kAnd : Op::kOr, parts);
}

// The f of the last conjunct `eventually f`; null if there is none.
Term trigger_of(const Term& formula, bool positive) {
  if (formula->op == Op::kNot) return trigger_of(formula->operands[0], !positive);
  if (formula->op == Op::kEventually && positive) return formula->operands[0];
  Term last;
  if (formula->op == (positive ? Op::kAnd : Op::kOr))
    for (const Term& operand : formula->operands)
      if (Term found = trigger_of(operand, positive)) last = std::move(found);
  return last;
}

void add_premise(const Term& premise, Reduction& reduction) {
  Tableau& tableau = reduction.tableau;
  for (const Term& part : conjuncts(premise)) {
    reduction.initially.push_back(tableau.lower(part));
    const Term lasting = tableau.lower(lasting_part(tableau.model, part, false));
    tableau.in_states.push_back(lasting);
    reduction.late.push_back(tableau.lower(lasting_part(tableau.model, part, true)));
  }
}

void add_witness(const Witness& witness, Reduction& reduction) {
  Tableau& tableau = reduction.tableau;
  const VariableId any = tableau.add_variable(tableau.model.variables[witness.variable].sort);
  const Term for_any = substitute(witness.formula, {witness.variable}, {make_variable(any)});
  tableau.make_constant(witness.variable);
  add_premise(implies(quantify(Op::kExists, {any}, for_any), witness.formula), reduction);
}

void add_trigger(const Liveness& property, Reduction& reduction) {
  Tableau& tableau = reduction.tableau;
  const Term trigger = trigger_of(property.formula, false);
  if (!trigger) return tableau.define(property.triggered, make_boolean(true));
  const Term now = tableau.lower(trigger);
  const Term lasting = tableau.lower(lasting_part(tableau.model, trigger, false));
  const Term flag = tableau.add_symbol("triggered", {}, kBoolSort, Mutability::kMutable);
  tableau.define(property.triggered, flag);
  reduction.initially.push_back(make_term(Op::kEqual, {flag, now}));
  tableau.in_steps.push_back(
      make_term(Op::kEqual, {tableau.in_next_state(flag), make_term(Op::kOr, {flag, tableau.in_next_state(now)})}));
  tableau.in_states.push_back(implies(flag, lasting));
  reduction.late.push_back(flag);
}

bool has_timer(const Rank& rank) {
  return rank.kind == Rank::Kind::kTimer || std::ranges::any_of(rank.parts, has_timer);
}

// A rank that never rises falls only finitely often. After that, some helpful event is due. It stays helpful until it
// comes, and then the rank falls once more, which is a contradiction.
void add_progress(const Liveness& property, Reduction& reduction) {
  using enum Goal::Where;
  Tableau& tableau = reduction.tableau;
  std::vector<Goal>& goals = reduction.goals;
  const RankChange change = compare_ranks(property.rank, tableau, goals);
  goals.push_back({"rank", "the rank may rise", kInLateSteps, change.does_not_rise});
  std::vector<Term> reasons;
  for (const Helpful& helpful : property.helpful) {
    const Term condition = tableau.lower(helpful.condition);
    const Term event = tableau.lower(helpful.event);
    const Term is_due = tableau.lower(
        make_term({.op = Op::kEventually, .value = static_cast<Value>(helpful.line), .operands = {helpful.event}}));
    reasons.push_back(quantify(Op::kExists, helpful.variables, make_term(Op::kAnd, {condition, is_due})));
    const Term waits = implies(condition, make_term(Op::kAnd, {negate(event), tableau.in_next_state(condition)}));
    goals.push_back(
        {fmt::format("helpful-{}", helpful.line),
         fmt::format("the rank may not fall when the event of line {} comes or stops being helpful", helpful.line),
         kInLateSteps, make_term(Op::kOr, {change.falls, quantify(Op::kForall, helpful.variables, waits)})});
  }
  // Only a timer can fall in a stutter.
  const bool is_timed = has_timer(property.rank);
  if (is_timed) reasons.push_back(change.falls);
  goals.push_back({"progress",
                   is_timed ? "the rank may not fall while no helpful event is due" : "no helpful event may be due",
                   is_timed ? kInLateSteps : kInLateStates, make_term(Op::kOr, reasons)});
}

}  // namespace

Reduction reduce_to_goals(const Model& model, const Liveness& property) {
  Reduction reduction{Tableau(model)};
  Tableau& tableau = reduction.tableau;
  for (const VariableId parameter : property.parameters) tableau.make_constant(parameter);
  add_premise(property.with_assumptions(negate(property.formula)), reduction);
  for (const Witness& witness : property.witnesses) add_witness(witness, reduction);
  add_trigger(property, reduction);
  for (const auto& [name, formula] : property.invariants) {
    const Term lowered = reduction.invariants.emplace_back(tableau.lower(formula));
    reduction.goals.push_back({name, name + " fails", Goal::Where::kInitially, lowered, true});
    reduction.goals.push_back({name, name + " fails", Goal::Where::kInSteps, tableau.in_next_state(lowered), true});
  }
  add_progress(property, reduction);
  return reduction;
}

}  // namespace parley::first_order
