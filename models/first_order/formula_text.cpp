#include "models/first_order/formula_text.hpp"

#include <algorithm>
#include <cctype>

namespace parley::first_order {
namespace {

class Printer {
 public:
  explicit Printer(const Model& model) : model_(model) {
    for (const Variable& variable : model.variables) names_.push_back(variable.name);
    for (const Symbol& symbol : model.symbols) taken_.push_back(symbol.name);
  }

  std::string print(const Node& node) {
    switch (node.op) {
      case Op::kBoolean:
        return node.value == 1 ? "true" : "false";
      case Op::kInteger:
        return std::to_string(node.value);
      case Op::kVariable:
        return names_[node.id];
      case Op::kApply:
        return model_.symbols[node.id].name + (node.operands.empty() ? "" : enclose(join(node, ", ")));
      case Op::kNot:
        if (node.operands[0]->op == Op::kEqual) return join(*node.operands[0], " != ");
        return std::string("!").append(operand(node, 0));
      case Op::kAnd:
        return join(node, " & ");
      case Op::kOr:
        return join(node, " | ");
      case Op::kEqual:
        return join(node, " = ");
      case Op::kLess:
        return join(node, " < ");
      case Op::kAdd:
        return join(node, " + ");
      case Op::kSubtract:
        return join(node, " - ");
      case Op::kMultiply:
        return join(node, " * ");
      case Op::kIf:
        return "if " + operand(node, 0) + " then " + operand(node, 1) + " else " + operand(node, 2);
      default:
        return quantifier(node);
    }
  }

 private:
  static std::string enclose(const std::string& text) { return "(" + text + ")"; }

  std::string operand(const Node& parent, std::size_t index) {
    const Node& node = *parent.operands[index];
    const bool literal = node.op == Op::kNot || node.op == Op::kEqual;
    const bool connective = parent.op == Op::kAnd || parent.op == Op::kOr;
    const bool bare = node.operands.empty() || node.op == Op::kApply || (literal && connective);
    return bare ? print(node) : enclose(print(node));
  }

  std::string join(const Node& node, const char* separator) {
    std::string text;
    for (std::size_t i = 0; i < node.operands.size(); ++i) text.append(i > 0 ? separator : "").append(operand(node, i));
    return text;
  }

  std::string quantifier(const Node& node) {
    std::string text = node.op == Op::kForall ? "forall " : "exists ";
    for (const VariableId variable : node.bound) {
      const std::string& sort = model_.sorts[model_.variables[variable].sort];
      const std::string initial(1, static_cast<char>(std::toupper(sort[0])));
      std::size_t number = 1;
      while (std::ranges::count(taken_, initial + std::to_string(number)) > 0) ++number;
      names_[variable] = taken_.emplace_back(initial + std::to_string(number));
      text += names_[variable] + ":" + sort + (variable == node.bound.back() ? ". " : ", ");
    }
    return text + print(*node.operands[0]);
  }

  const Model& model_;
  std::vector<std::string> names_;
  std::vector<std::string> taken_;
};

}  // namespace

std::string to_pyv(const Model& model, const Term& formula) {
  return Printer(model).print(*formula);
}

}  // namespace parley::first_order
