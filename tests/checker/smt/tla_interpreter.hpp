// An interpreter of TLA+ text for small instances. It shares no code with the reader and knows no counters: a state
// gives each process its location, and an action is a predicate over two states.
#pragma once

#include <algorithm>
#include <cmath>
#include <map>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

namespace parley::tla_oracle {

struct Tree {
  std::string op;
  std::vector<Tree> args = {};
};

using Value = std::vector<int>;  // a number or truth value (one element), a set, a function or a flattened tuple
using Names = std::map<std::string, Value>;

// Takes one definition per line, blanks between tokens, and parentheses around every infix operation.
class Interpreter {
 public:
  explicit Interpreter(const std::string& module) {
    std::istringstream lines(module);
    for (std::string line; std::getline(lines, line);) {
      if (line.find(" == ") == std::string::npos) continue;
      words_ = std::istringstream(line);
      take();
      const Tree head = parse();
      take();
      definitions_[head.op] = {"==", {head, parse()}};
    }
  }

  const Tree& body(const std::string& name) const { return definitions_.at(name).args[1]; }

  // `now` holds constants, variables and bound names; `next` the primed variables.
  Value eval(const Tree& tree, const Names& now, const Names& next) const {
    const std::string& op = tree.op;
    const auto arg = [&](std::size_t i) { return eval(tree.args[i], now, next); };
    const auto truth = [](bool value) { return Value{value ? 1 : 0}; };
    if (now.contains(op)) return now.at(op);
    if (op[0] == '"') return {static_cast<unsigned char>(op[1])};
    if (op[0] >= '0' && op[0] <= '9') return {std::stoi(op)};
    if (op == "/\\") return arg(0)[0] != 0 ? arg(1) : truth(false);
    if (op == "'") return next.at(tree.args[0].op);
    if (op == "UNCHANGED") return truth(arg(0) == eval(tree.args[0], next, next));
    if (op == "IF") return arg(arg(0)[0] != 0 ? 1 : 2);
    if (op == "~") return truth(arg(0)[0] == 0);
    if (op == "Cardinality") return {static_cast<int>(arg(0).size())};
    if (op == "[") return {arg(0).at(static_cast<std::size_t>(arg(1)[0]))};
    if (op == "\\in") return truth(is_member(arg(0), tree.args[1], now));
    if (op == "\\A" || op == "\\E" || op == "filter") return bind(tree, now, next);
    Value result;
    if (op == "EXCEPT") {
      result = arg(0);
      result.at(static_cast<std::size_t>(arg(1)[0])) = arg(2)[0];
    } else if (op == "{" || op == "<<") {
      for (std::size_t i = 0; i < tree.args.size(); ++i) std::ranges::copy(arg(i), std::back_inserter(result));
    } else if (definitions_.contains(op)) {
      Names inner = now;
      for (std::size_t i = 0; i < tree.args.size(); ++i) inner[definitions_.at(op).args[0].args[i].op] = arg(i);
      result = eval(body(op), inner, next);
    } else {
      result = op == "=" ? truth(arg(0) == arg(1)) : Value{infix(op, arg(0)[0], arg(1)[0])};
    }
    return result;
  }

 private:
  static int infix(const std::string& op, int a, int b) {
    const int quotient = b > 0 ? static_cast<int>(std::floor(static_cast<double>(a) / b)) : 0;
    const std::initializer_list<std::pair<std::string_view, int>> table = {
        {"+", a + b},       {"-", a - b},   {"*", a * b},   {"\\div", quotient}, {"%", a - b * quotient},
        {"<", a < b},       {"<=", a <= b}, {">", a > b},   {">=", a >= b},      {"#", a != b},
        {"\\/", a + b > 0}, {"=>", a <= b}, {"<=>", a == b}};
    for (const auto& [name, value] : table)
      if (name == op) return value;
    throw std::logic_error("unknown operator " + op);
  }

  bool is_member(const Value& value, const Tree& set, const Names& now) const {
    if (set.op == "Nat") return value[0] >= 0;
    if (set.op == "..") return eval(set.args[0], now, now) <= value && value <= eval(set.args[1], now, now);
    const Value members = eval(set.op == "->" ? set.args[1] : set, now, now);
    return std::ranges::all_of(value, [&](int element) { return std::ranges::count(members, element) > 0; });
  }

  Value bind(const Tree& tree, Names now, const Names& next) const {
    const Value domain = eval(tree.args[1], now, next);
    Value chosen;
    for (const int member : domain) {
      now[tree.args[0].op] = {member};
      if (eval(tree.args[2], now, next)[0] != 0) chosen.push_back(member);
    }
    if (tree.op == "filter") return chosen;
    return {(tree.op == "\\A" ? chosen == domain : !chosen.empty()) ? 1 : 0};
  }

  std::string take() {
    std::string taken = word_;
    if (!(words_ >> word_)) word_.clear();
    return taken;
  }

  // Expressions up to `close`. A separator other than a comma names the operation.
  Tree list(Tree tree, const std::string& close) {
    for (;;) {
      tree.args.push_back(parse());
      const std::string separator = take();
      if (separator == close) return tree;
      if (separator == "EXCEPT") take();
      if (separator != "," && separator != "]=") tree.op = separator == ":" ? "filter" : separator;
    }
  }

  Tree parse() {
    Tree tree{take()};
    const std::string op = tree.op;
    if (op.empty()) throw std::logic_error("incomplete expression");
    const std::map<std::string, std::string> brackets{
        {"(", ")"}, {"{", "}"}, {"<<", ">>"}, {"[", "]"}, {"[][", "]_vars"}};
    if (brackets.contains(op)) {
      tree = list(tree, brackets.at(op));
      return tree.op == "(" ? tree.args[0] : tree;
    }
    if (op == "~" || op == "[]" || op == "<>" || op == "UNCHANGED") return {op, {parse()}};
    if (op == "\\A" || op == "\\E" || op == "IF") {
      for (tree.args.push_back(parse()); tree.args.size() < 3; tree.args.push_back(parse())) take();
      return tree;
    }
    if (word_ == "'") return {take(), {tree}};
    if (word_ == "[") return list({take(), {tree}}, "]");
    if (word_ != "(") return tree;
    take();
    return list(tree, ")");
  }

  std::istringstream words_;
  std::string word_;
  std::map<std::string, Tree> definitions_;
};

}  // namespace parley::tla_oracle
