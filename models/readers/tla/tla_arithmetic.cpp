#include "models/readers/tla/tla_arithmetic.hpp"

#include <algorithm>
#include <stdexcept>

#include "models/automata/folding.hpp"

namespace parley {
namespace {

// The expression with each coefficient reduced to [0, 1).
LinearExpr fractional_part(LinearExpr expr) {
  const auto reduce = [&](std::int64_t& value) {
    value %= expr.denominator;
    if (value < 0) value += expr.denominator;
  };
  reduce(expr.constant);
  for (Term& term : expr.terms) reduce(term.coefficient);
  return scale(expr, 1);
}

bool rounds_variables(const TlaNumber& number) {
  return number.rounded && std::ranges::any_of(fractional_part(number.expr).terms, [](const Term& term) {
           return term.symbol.kind != SymbolKind::kParameter;
         });
}

TlaNumber rounded_down(const LinearExpr& expr) {
  const LinearExpr fraction = fractional_part(expr);
  if (fraction.is_constant()) return {subtract(expr, fraction), false};
  return {expr, true};
}

// -floor(e / d) = floor((-e + d - 1) / d)
TlaNumber negative(const TlaNumber& number) {
  const LinearExpr minus = scale(number.expr, -1);
  if (!number.rounded) return {minus, false};
  return rounded_down(add(minus, scale(constant_expr(minus.denominator - 1), 1, minus.denominator)));
}

}  // namespace

LinearExpr TlaArithmetic::quotient_symbol(std::size_t position) const {
  return symbol_expr({.kind = SymbolKind::kParameter, .index = static_cast<std::uint32_t>(parameters_ + position)});
}

// Only the fractional part is named: it is never negative, and parameters are natural numbers.
LinearExpr TlaArithmetic::exact(const TlaNumber& number) {
  if (!number.rounded) return number.expr;
  if (rounds_variables(number))
    throw std::domain_error("at most one \\div of variables in a comparison, not multiplied, and no % of variables");
  const LinearExpr fraction = fractional_part(number.expr);
  const auto position = static_cast<std::size_t>(std::ranges::find(quotients_, fraction) - quotients_.begin());
  if (position == quotients_.size()) quotients_.push_back(fraction);
  return add(subtract(number.expr, fraction), quotient_symbol(position));
}

// floor(a) + k = floor(a + k) for an integer k.
TlaNumber TlaArithmetic::sum(const TlaNumber& left, const TlaNumber& right) {
  const bool keep_right = !left.rounded || rounds_variables(right);
  const TlaNumber& kept = keep_right ? right : left;
  const LinearExpr other = exact(keep_right ? left : right);
  if (kept.rounded && other.denominator == 1) return rounded_down(add(kept.expr, other));
  return {add(exact(kept), other), false};
}

TlaNumber TlaArithmetic::product(const TlaNumber& number, const LinearExpr& factor) {
  return {scale(exact(number), factor.constant, factor.denominator), false};
}

TlaNumber TlaArithmetic::apply(std::string_view op, const TlaNumber& left, const TlaNumber& right) {
  if (op == "+") return sum(left, right);
  if (op == "-") return sum(left, negative(right));
  if (op == "*") {
    if (right.expr.is_constant()) return product(left, right.expr);
    if (left.expr.is_constant()) return product(right, left.expr);
    throw std::domain_error("a linear expression, found a product of two names");
  }
  const LinearExpr& divisor = right.expr;
  if (!divisor.is_constant() || divisor.constant == 0)
    throw std::domain_error("a number other than 0 to divide by, found another divisor");
  if (op == "/") return {scale(exact(left), divisor.denominator, divisor.constant), false};
  if (divisor.constant < 0 || divisor.denominator != 1 || (!left.rounded && left.expr.denominator != 1))
    throw std::domain_error("integers around " + std::string(op) + ", and a positive divisor");
  const TlaNumber quotient = rounded_down(scale(left.expr, 1, divisor.constant));
  return op == "%" ? sum(left, negative(product(quotient, divisor))) : quotient;
}

Formula TlaArithmetic::relate(const TlaNumber& left, Relation relation, const TlaNumber& right) {
  const TlaNumber difference = sum(left, negative(right));
  const auto is = [&](Relation how, std::int64_t bound) { return compare(difference.expr, how, constant_expr(bound)); };
  if (!difference.rounded) return is(relation, 0);
  switch (relation) {
    case Relation::kEqual:
      return fold_and({is(Relation::kGreaterEqual, 0), is(Relation::kLess, 1)});
    case Relation::kNotEqual:
      return fold_or({is(Relation::kLess, 0), is(Relation::kGreaterEqual, 1)});
    case Relation::kLessEqual:
      return is(Relation::kLess, 1);
    case Relation::kGreater:
      return is(Relation::kGreaterEqual, 1);
    default:
      return is(relation, 0);
  }
}

void TlaArithmetic::declare_quotients(ThresholdAutomaton& automaton) const {
  for (std::size_t i = 0; i < quotients_.size(); ++i) {
    const LinearExpr rest = subtract(quotients_[i], quotient_symbol(i));
    automaton.source.signed_parameters.push_back(automaton.parameters.size());
    automaton.parameters.push_back("quotient" + std::to_string(i + 1));
    automaton.assumptions.push_back(fold_and(
        {compare(rest, Relation::kGreaterEqual, constant_expr(0)), compare(rest, Relation::kLess, constant_expr(1))}));
  }
}

}  // namespace parley
