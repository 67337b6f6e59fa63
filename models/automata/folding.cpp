#include "models/automata/folding.hpp"

#include <utility>

namespace parley {
namespace {

Formula fold_junction(Connective connective, bool unit, std::vector<Formula> operands) {
  Formula result = truth(unit);
  for (Formula& operand : operands) {
    if (operand == truth(!unit)) return truth(!unit);
    if (operand == truth(unit)) continue;
    result = result == truth(unit) ? std::move(operand) : combine(connective, std::move(result), std::move(operand));
  }
  return result;
}

bool is_truth_value(const Formula& formula) {
  return formula.connective == Connective::kTrue || formula.connective == Connective::kFalse;
}

}  // namespace

Formula fold_and(std::vector<Formula> operands) {
  return fold_junction(Connective::kAnd, true, std::move(operands));
}

Formula fold_or(std::vector<Formula> operands) {
  return fold_junction(Connective::kOr, false, std::move(operands));
}

Formula fold_not(Formula operand) {
  if (is_truth_value(operand)) return truth(operand.connective == Connective::kFalse);
  return negate(std::move(operand));
}

Formula fold_implies(Formula premise, Formula conclusion) {
  if (is_truth_value(premise) || is_truth_value(conclusion))
    return fold_or({fold_not(std::move(premise)), std::move(conclusion)});
  return implies(std::move(premise), std::move(conclusion));
}

// Pairwise, because each addition copies both operands.
LinearExpr fold_sum(std::vector<LinearExpr> addends) {
  if (addends.empty()) return {};
  for (std::size_t stride = 1; stride < addends.size(); stride *= 2)
    for (std::size_t i = 0; i + stride < addends.size(); i += 2 * stride)
      addends[i] = add(addends[i], std::exchange(addends[i + stride], {}));
  return std::move(addends.front());
}

}  // namespace parley
