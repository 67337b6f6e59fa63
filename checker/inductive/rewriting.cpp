#include "checker/inductive/rewriting.hpp"

#include <algorithm>
#include <utility>

namespace parley::first_order {
namespace {

void add_disjuncts(const Term& formula, bool positive, std::vector<Term>& disjuncts) {
  if (formula->op == Op::kNot) return add_disjuncts(formula->operands[0], !positive, disjuncts);
  if (formula->op != (positive ? Op::kOr : Op::kAnd))
    return disjuncts.push_back(miniscope(positive ? formula : negate(formula)));
  for (const Term& operand : formula->operands) add_disjuncts(operand, positive, disjuncts);
}

// Variable elimination: binds first the variable whose disjuncts have the fewest free variables.
Term bind_narrowly(std::vector<VariableId> variables, const Term& body) {
  std::vector<Term> parts;
  if (body->op == Op::kAnd) {
    for (const Term& operand : body->operands) parts.push_back(bind_narrowly(variables, operand));
    return make_term(Op::kAnd, parts);
  }
  add_disjuncts(body, true, parts);
  const auto scope = [&](VariableId variable) {
    std::vector<Term> inside = parts;
    std::erase_if(inside, [&](const Term& part) { return !mentions_variable(part, variable); });
    return make_term(Op::kOr, inside);
  };
  std::erase_if(variables, [&](VariableId variable) { return !mentions_variable(body, variable); });
  while (!variables.empty()) {
    const VariableId next =
        std::ranges::min(variables, {}, [&](VariableId variable) { return free_variables(scope(variable)).size(); });
    const Term bound = make_term({.op = Op::kForall, .bound = {next}, .operands = {scope(next)}});
    std::erase_if(parts, [&](const Term& part) { return mentions_variable(part, next); });
    parts.push_back(bound);
    std::erase(variables, next);
  }
  return make_term(Op::kOr, parts);
}

}  // namespace

Term miniscope(const Term& formula) {
  return rewrite(formula, [](const Term& term) -> Term {
    if (term->op == Op::kForall) return bind_narrowly(term->bound, term->operands[0]);
    if (term->op == Op::kExists) return negate(bind_narrowly(term->bound, negate(term->operands[0])));
    return term->has_quantifier ? nullptr : term;
  });
}

bool mentions_symbol(const Term& term, SymbolId symbol) {
  return any_node(term, [&](const Node& node) { return node.op == Op::kApply && node.id == symbol; });
}

}  // namespace parley::first_order
