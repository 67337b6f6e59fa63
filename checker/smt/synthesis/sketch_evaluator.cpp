#include "checker/smt/synthesis/sketch_evaluator.hpp"

#include "models/automata/folding.hpp"

namespace parley {
namespace {

Formula fold_compare(const LinearExpr& left, Relation relation, const LinearExpr& right) {
  const Formula result = compare(left, relation, right);
  return result.comparison.expr.is_constant() ? truth(holds(result.comparison.expr.constant, relation)) : result;
}

}  // namespace

const LinearExpr& SketchEvaluator::number(std::size_t position, bool pinning) {
  const std::size_t key = 2 * position + (pinning ? 1 : 0);
  if (const auto known = numbers_.find(key); known != numbers_.end()) return known->second;
  return numbers_.emplace(key, compute(sketch_.nodes[position], pinning)).first->second;
}

LinearExpr SketchEvaluator::compute(const SketchNode& node, bool pinning) {
  if (node.kind == SketchNode::Kind::kNumber) return constant_expr(node.number);
  if (node.kind == SketchNode::Kind::kSymbol)
    return pinning ? symbol_expr(node.symbol) : constant_expr(value_of(configuration_, node.symbol));
  if (node.kind == SketchNode::Kind::kUnknown) {
    const auto unknown = static_cast<std::uint32_t>(node.number);
    if (!pinning) return symbol_expr({SymbolKind::kParameter, unknown});
    pinned_.insert(unknown);
    return constant_expr(candidate_[unknown]);
  }
  const LinearExpr& left = number(node.operands[0], pinning);
  if (node.operands.size() == 1) return scale(left, -1);
  const LinearExpr& right = number(node.operands[1], pinning || node.op == "/");
  if (node.op == "+") return add(left, right);
  if (node.op == "-") return subtract(left, right);
  if (node.op == "/") return scale(left, right.denominator, right.constant);
  if (right.is_constant()) return scale(left, right.constant, right.denominator);
  if (left.is_constant()) return scale(right, left.constant, left.denominator);
  const LinearExpr& factor = pin(node.operands[0]);
  const auto value = [&](Symbol symbol) { return value_of(configuration_, symbol); };
  return scale(right, evaluate_numerator(factor, value), factor.denominator);
}

// As in the reader, an equation with a fraction on its left is about the integer part.
Formula SketchEvaluator::comparison(const SketchNode& node, Relation relation) {
  const LinearExpr& left = number(node.operands[0], false);
  const LinearExpr& right = number(node.operands[1], false);
  const bool is_equation = relation == Relation::kEqual || relation == Relation::kNotEqual;
  if (!is_equation || !sketch_.nodes[node.operands[0]].has_division || pin(node.operands[0]).denominator == 1)
    return fold_compare(left, relation, right);
  const Formula equal = fold_and({fold_compare(left, Relation::kGreaterEqual, right),
                                  fold_compare(left, Relation::kLess, add(right, constant_expr(1)))});
  return relation == Relation::kEqual ? equal : fold_not(equal);
}

Formula SketchEvaluator::condition(std::size_t position) {
  const SketchNode& node = sketch_.nodes[position];
  if (node.relation) return comparison(node, *node.relation);
  if (node.op == "!") return fold_not(condition(node.operands[0]));
  if (node.op == "->") return fold_implies(condition(node.operands[0]), condition(node.operands[1]));
  if (node.op == "&&") return fold_and({condition(node.operands[0]), condition(node.operands[1])});
  if (node.op == "||") return fold_or({condition(node.operands[0]), condition(node.operands[1])});
  return fold_compare(number(position, false), Relation::kEqual, constant_expr(1));
}

}  // namespace parley
