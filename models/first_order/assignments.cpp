#include "models/first_order/assignments.hpp"

namespace parley::first_order {
namespace {

struct Premises {
  std::vector<VariableId> universal;
  std::vector<Term> conditions;
};

void add_assignment(const Term& target, const Term& value, Premises premises, std::vector<Assignment>& found) {
  if (!target->next || value->reads_next) return;
  Assignment assignment{target, {}, make_term(Op::kAnd, premises.conditions), value};
  for (const Term& argument : target->operands) {
    if (argument->reads_next) return;
    assignment.binds.push_back(argument->op == Op::kVariable && std::erase(premises.universal, argument->id) > 0);
  }
  for (const VariableId unbound : premises.universal)
    for (const Term& part : {target, value, assignment.condition})
      if (mentions_variable(part, unbound)) return;
  found.push_back(assignment);
}

void find_assignments(const Term& formula, Premises premises, std::vector<Assignment>& found) {
  if (!formula->reads_next) return;
  const std::vector<Term>& operands = formula->operands;
  if (formula->op == Op::kApply) return add_assignment(formula, make_boolean(true), premises, found);
  if (formula->op == Op::kNot) return add_assignment(operands[0], make_boolean(false), premises, found);
  if (formula->op == Op::kEqual) {
    add_assignment(operands[0], operands[1], premises, found);
    add_assignment(operands[1], operands[0], premises, found);
  } else if (formula->op == Op::kAnd || formula->op == Op::kForall) {
    premises.universal.insert(premises.universal.end(), formula->bound.begin(), formula->bound.end());
    for (const Term& operand : operands) find_assignments(operand, premises, found);
  } else if (formula->op == Op::kIf && !operands[0]->reads_next) {
    premises.conditions.push_back(operands[0]);
    find_assignments(operands[1], premises, found);
    premises.conditions.back() = negate(operands[0]);
    find_assignments(operands[2], premises, found);
  } else if (formula->op == Op::kOr) {
    std::vector<Term> effects;
    for (const Term& operand : operands) {
      if (operand->reads_next)
        effects.push_back(operand);
      else
        premises.conditions.push_back(negate(operand));
    }
    if (effects.size() == 1) find_assignments(effects[0], premises, found);
  }
}

}  // namespace

std::vector<Assignment> assignments_of(const Transition& transition) {
  std::vector<Assignment> found;
  find_assignments(transition.body, {}, found);
  return found;
}

}  // namespace parley::first_order
