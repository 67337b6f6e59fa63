// Questions about the shape of a TLA+ syntax tree.
#include <algorithm>
#include <array>

#include "models/readers/tla/tla_syntax.hpp"

namespace parley {

std::vector<const TlaNode*> operands_of(const TlaNode& node, std::string_view op) {
  if (node.kind != TlaKind::kInfix || node.token.text != op) return {&node};
  std::vector<const TlaNode*> result;
  for (const TlaNode& child : node.children)
    for (const TlaNode* operand : operands_of(child, op)) result.push_back(operand);
  return result;
}

bool is_operator(const TlaNode& node, std::string_view op) {
  return (node.kind == TlaKind::kInfix || node.kind == TlaKind::kPrefix) && node.token.text == op;
}

bool is_action(const TlaNode& node) {
  return node.kind == TlaKind::kPrime || is_operator(node, "UNCHANGED") ||
         std::ranges::any_of(node.children, is_action);
}

bool is_boolean(const TlaNode& node) {
  constexpr auto kNumbersAndSets =
      std::to_array<std::string_view>({"+", "-", "*", "/", "%", "\\div", "Cardinality", "..", "\\cup", "\\cap", "\\"});
  switch (node.kind) {
    case TlaKind::kName:
      return node.token.text == "TRUE" || node.token.text == "FALSE";
    case TlaKind::kApply:
    case TlaKind::kPrefix:
    case TlaKind::kInfix:
      return std::ranges::count(kNumbersAndSets, node.token.text) == 0;
    case TlaKind::kIf:
      return is_boolean(node.children[1]);
    case TlaKind::kForAll:
    case TlaKind::kExists:
    case TlaKind::kBoxAction:
    case TlaKind::kFairness:
      return true;
    default:
      return false;
  }
}

}  // namespace parley
