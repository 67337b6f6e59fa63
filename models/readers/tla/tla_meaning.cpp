#include "models/readers/tla/tla_meaning.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "models/automata/folding.hpp"
#include "support/error.hpp"

namespace parley {
namespace {

constexpr std::size_t kMaxSteps = 5'000'000;  // bounds memory when definitions are used again and again

std::optional<Relation> relation_of(std::string_view text) {
  if (text == "=") return Relation::kEqual;
  if (text == "/=") return Relation::kNotEqual;
  if (text == "<") return Relation::kLess;
  if (text == "<=") return Relation::kLessEqual;
  if (text == ">") return Relation::kGreater;
  if (text == ">=") return Relation::kGreaterEqual;
  return std::nullopt;
}

bool combines_sets(const TlaNode& node) {
  return is_operator(node, "\\cup") || is_operator(node, "\\cap") || is_operator(node, "\\");
}

}  // namespace

TlaMeaning::TlaMeaning(const TlaModule& module, const ThresholdAutomaton& automaton, std::string_view file_name)
    : module_(module),
      automaton_(automaton),
      file_name_(file_name),
      expander_(module, file_name),
      arithmetic_(automaton.parameters.size()) {
  const auto declare = [this](const std::vector<std::string>& names, SymbolKind kind) {
    for (std::uint32_t i = 0; i < names.size(); ++i)
      symbols_.emplace(names[i], symbol_expr({.kind = kind, .index = i}));
  };
  declare(automaton.parameters, SymbolKind::kParameter);
  declare(automaton.shared, SymbolKind::kShared);
  for (std::uint32_t i = 0; i < automaton.locations.size(); ++i) locations_.emplace(automaton.locations[i], i);
}

void TlaMeaning::fail(const Token& where, const std::string& expectation) const {
  throw InputError(file_name_, place_of(where), expectation);
}

void TlaMeaning::fail_expected(const TlaNode& where, const std::string& what) const {
  fail(where.token, "expected " + what + ", found " + describe(where.token));
}

const TlaDefinition* TlaMeaning::find_definition(std::string_view name) const {
  return expander_.find(name);
}

// Definitions use earlier ones only, so this ends.
const TlaNode& TlaMeaning::resolve(const TlaNode& node) const {
  const TlaNode* now = &node;
  for (std::size_t i = 0; now->kind == TlaKind::kName && i <= module_.definitions.size(); ++i) {
    const TlaDefinition* definition = find_definition(now->token.text);
    if (definition == nullptr || !definition->parameters.empty()) break;
    now = &definition->body;
  }
  return *now;
}

bool TlaMeaning::is_name(const TlaNode& node, std::string_view name) const {
  return node.kind == TlaKind::kName && node.token.text == name;
}

void TlaMeaning::charge(const Token& where, std::size_t steps) {
  steps_ += steps;
  if (steps_ > kMaxSteps) fail(where, "expected a smaller file: its expressions grow too large");
}

void TlaMeaning::demand_processes(const TlaNode& domain) const {
  if (!is_name(domain, kTlaProcesses)) fail_expected(domain, "Processes");
}

std::optional<std::uint32_t> TlaMeaning::find_shared(const TlaNode& node) const {
  const auto found = symbols_.find(node.token.text);
  if (node.kind != TlaKind::kName || found == symbols_.end()) return std::nullopt;
  const Symbol variable = found->second.terms.front().symbol;
  return variable.kind == SymbolKind::kShared ? std::optional(variable.index) : std::nullopt;
}

std::uint32_t TlaMeaning::location(const TlaNode& node) const {
  if (node.kind == TlaKind::kString) {
    Token name = node.token;
    name.text = name.text.substr(1, name.text.size() - 2);
    const auto found = locations_.find(name.text);
    if (found == locations_.end()) fail(name, "expected a location that TypeOk names, found " + describe(name));
    return found->second;
  }
  if (node.kind != TlaKind::kIndex || !is_name(node.children[0], kTlaLocations) ||
      node.children[1].kind != TlaKind::kBound || !places_.contains(node.children[1].binder))
    fail_expected(node, "a location's name in quotes, or ProcessesLocations[p]");
  return places_.at(node.children[1].binder);
}

std::optional<std::vector<const TlaNode*>> TlaMeaning::codomain(const TlaNode& node) const {
  const bool is_set = is_operator(node, "\\in");
  if ((!is_set && !is_operator(node, "=")) || !is_name(node.children[0], kTlaLocations)) return std::nullopt;
  const TlaNode& functions = node.children[1];
  if (functions.kind != (is_set ? TlaKind::kFunctionSet : TlaKind::kFunction))
    fail_expected(functions, "[Processes -> {...}]");
  demand_processes(functions.children[0]);
  const TlaNode& values = functions.children[1];
  if (values.kind != (is_set ? TlaKind::kSet : TlaKind::kString))
    fail_expected(values, is_set ? "a set of strings" : "a string");
  if (!is_set) return std::vector{&values};
  std::vector<const TlaNode*> names;
  for (const TlaNode& member : values.children) {
    if (member.kind != TlaKind::kString) fail_expected(member, "a string");
    names.push_back(&member);
  }
  return names;
}

// Gives the errors of arithmetic a place.
template <class Compute>
auto TlaMeaning::computed(const TlaNode& where, Compute compute) const {
  try {
    return compute();
  } catch (const ArithmeticOverflow&) {
    fail(where.token, "expected coefficients below 2^63, found larger ones");
  } catch (const std::domain_error& error) {
    fail(where.token, std::string("expected ") + error.what());
  }
}

TlaMeaning::Value TlaMeaning::value(const TlaNode& node, const TaScope& scope) {
  if (!node.expanded) return value(expand(node), scope);
  if (is_boolean(node)) return formula(node, scope);
  return expression(node, scope);
}

LinearExpr TlaMeaning::expression(const TlaNode& node, const TaScope& scope) {
  if (!node.expanded) return expression(expand(node), scope);
  scope_ = scope;
  return computed(node, [&] { return arithmetic_.exact(as_number(node)); });
}

Formula TlaMeaning::formula(const TlaNode& node, const TaScope& scope) {
  if (!node.expanded) return formula(expand(node), scope);
  scope_ = scope;
  return as_formula(node);
}

TlaNumber TlaMeaning::literal(const Token& token) const {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(token.text.data(), token.text.data() + token.text.size(), value);
  if (error != std::errc()) fail(token, "expected a number below 2^63, found " + describe(token));
  return {constant_expr(value)};
}

TlaNumber TlaMeaning::as_number(const TlaNode& node) {
  charge(node.token, 1);
  if (is_boolean(node)) fail(node.token, "expected a number at " + describe(node.token) + ", found a condition");
  if (node.kind == TlaKind::kNumber) return literal(node.token);
  if (node.kind == TlaKind::kApply) return {cardinality(node)};
  if (node.kind == TlaKind::kPrime) fail_expected(node, "no primed variable in " + std::string(scope_.where));
  if (node.kind == TlaKind::kName && symbols_.contains(node.token.text)) {
    if (!scope_.shared && find_shared(node)) fail_expected(node, "no shared variable in " + std::string(scope_.where));
    return {symbol(node.token.text)};
  }
  if ((node.kind != TlaKind::kPrefix && node.kind != TlaKind::kInfix) || node.token.text == ".." || combines_sets(node))
    fail_expected(node, "a linear expression");
  const TlaNumber left = node.kind == TlaKind::kPrefix ? TlaNumber{} : as_number(node.children.front());
  const TlaNumber right = as_number(node.children.back());
  return computed(node, [&] { return arithmetic_.apply(node.token.text, left, right); });
}

// Every operand is evaluated, whatever the others are: an error must not hide behind FALSE.
Formula TlaMeaning::as_formula(const TlaNode& node) {
  charge(node.token, 1);
  if (!is_boolean(node)) fail(node.token, "expected a condition at " + describe(node.token) + ", found an expression");
  if (const auto names = codomain(node)) return confined_to(node, *names);
  switch (node.kind) {
    case TlaKind::kName:
      return truth(node.token.text == "TRUE");
    case TlaKind::kApply:
      if (node.token.text != "IsFiniteSet" || node.children.size() != 1) fail_expected(node, "a defined operator");
      demand_processes(node.children[0]);
      return truth(true);
    case TlaKind::kForAll:
    case TlaKind::kExists:
      return quantified(node);
    case TlaKind::kIf:
      return choice(node.children[0], as_formula(node.children[1]), as_formula(node.children[2]));
    case TlaKind::kPrefix:
    case TlaKind::kInfix:
      return connective(node);
    default:
      fail_expected(node, "no [][A]_v, WF_ or SF_ in a property");
  }
}

// The condition is evaluated twice rather than copied, so that nested ones are charged for their size.
Formula TlaMeaning::choice(const TlaNode& condition, Formula then, Formula otherwise) {
  std::vector<Formula> cases;
  cases.push_back(fold_implies(as_formula(condition), std::move(then)));
  cases.push_back(fold_implies(fold_not(as_formula(condition)), std::move(otherwise)));
  return fold_and(std::move(cases));
}

Formula TlaMeaning::connective(const TlaNode& node) {
  const std::string_view op = node.token.text;
  const std::vector<TlaNode>& sides = node.children;
  if (const auto relation = relation_of(op)) return relate(sides[0], *relation, sides[1]);
  if (op == "\\in") return membership(sides[0], sides[1]);
  if (op == "\\notin") return fold_not(membership(sides[0], sides[1]));
  if (op == "<=>") return choice(sides[0], as_formula(sides[1]), fold_not(as_formula(sides[1])));
  if (op == "UNCHANGED") fail_expected(node, "no UNCHANGED in " + std::string(scope_.where));
  std::vector<Formula> parts;
  for (const TlaNode& side : sides) parts.push_back(as_formula(side));
  if (op == "/\\") return fold_and(std::move(parts));
  if (op == "\\/") return fold_or(std::move(parts));
  if (op == "~") return fold_not(std::move(parts[0]));
  if (op == "=>") return fold_implies(std::move(parts[0]), std::move(parts[1]));
  if (!scope_.temporal) fail_expected(node, "no temporal operator in " + std::string(scope_.where));
  if (op == "[]") return always(std::move(parts[0]));
  if (op == "<>") return eventually(std::move(parts[0]));
  if (op != "~>") fail_expected(node, "a supported operator");
  return always(implies(std::move(parts[0]), eventually(std::move(parts[1]))));
}

Formula TlaMeaning::relate(const TlaNode& left, Relation relation, const TlaNode& right) {
  if ((left.kind == TlaKind::kIndex || left.kind == TlaKind::kString) &&
      (relation == Relation::kEqual || relation == Relation::kNotEqual)) {
    charge(left.token, 1);
    return truth((location(left) == location(right)) == (relation == Relation::kEqual));
  }
  const TlaNumber first = as_number(left);
  const TlaNumber second = as_number(right);
  return computed(left, [&] { return arithmetic_.relate(first, relation, second); });
}

Formula TlaMeaning::membership(const TlaNode& element, const TlaNode& set) {
  if (combines_sets(set)) {
    std::vector<Formula> sides;
    for (const TlaNode& side : set.children) sides.push_back(membership(element, side));
    if (set.token.text == "\\") sides.back() = fold_not(std::move(sides.back()));
    return set.token.text == "\\cup" ? fold_or(std::move(sides)) : fold_and(std::move(sides));
  }
  if (set.kind == TlaKind::kSet) {
    std::vector<Formula> equations;
    for (const TlaNode& member : set.children) equations.push_back(relate(element, Relation::kEqual, member));
    return fold_or(std::move(equations));
  }
  if (!is_name(set, "Nat") && !is_name(set, "Int") && !is_operator(set, ".."))
    fail_expected(set, "Nat, Int, a range or an enumerated set");
  const TlaNumber number = as_number(element);
  if (!number.rounded && number.expr.denominator != 1) fail_expected(element, "an integer before \\in, not a fraction");
  if (is_name(set, "Int")) return truth(true);
  if (is_name(set, "Nat")) return compare(number.expr, Relation::kGreaterEqual, constant_expr(0));
  return fold_and({relate(element, Relation::kGreaterEqual, set.children[0]),
                   relate(element, Relation::kLessEqual, set.children[1])});
}

Formula TlaMeaning::confined_to(const TlaNode& node, const std::vector<const TlaNode*>& names) {
  if (!scope_.locations) fail_expected(node, "no location in " + std::string(scope_.where));
  charge(node.token, locations_.size());
  std::vector<bool> named(locations_.size(), false);
  for (const TlaNode* name : names) named[location(*name)] = true;
  LinearExpr others;
  for (std::uint32_t i = 0; i < named.size(); ++i)
    if (!named[i]) others.terms.push_back({{SymbolKind::kLocation, i}, 1});
  return compare(others, Relation::kEqual, constant_expr(0));
}

// What the predicate of a quantifier or filter says of a process, and the number of processes of which it says that.
// Counters do not follow one process through time, hence no temporal operators.
std::vector<std::pair<Formula, LinearExpr>> TlaMeaning::by_location(const TlaNode& bound) {
  if (!scope_.locations) fail_expected(bound, "no location in " + std::string(scope_.where));
  demand_processes(bound.children[0]);
  const TaScope outer = scope_;
  scope_.temporal = false;
  scope_.where = "the scope of \\A or \\E";
  std::vector<std::pair<Formula, LinearExpr>> groups;
  for (std::uint32_t i = 0; i < automaton_.locations.size(); ++i) {
    place(bound, i);
    Formula body = as_formula(bound.children[1]);
    const auto same = std::ranges::find_if(groups, [&](const auto& group) { return group.first == body; });
    LinearExpr& count = same != groups.end() ? same->second : groups.emplace_back(std::move(body), LinearExpr{}).second;
    count.terms.push_back({{SymbolKind::kLocation, i}, 1});
  }
  scope_ = outer;
  return groups;
}

Formula TlaMeaning::quantified(const TlaNode& node) {
  const bool all = node.kind == TlaKind::kForAll;
  std::vector<Formula> parts;
  for (const auto& [body, count] : by_location(node))
    parts.push_back(all ? fold_or({compare(count, Relation::kEqual, constant_expr(0)), body})
                        : fold_and({compare(count, Relation::kGreaterEqual, constant_expr(1)), body}));
  return all ? fold_and(std::move(parts)) : fold_or(std::move(parts));
}

LinearExpr TlaMeaning::cardinality(const TlaNode& node) {
  if (node.children.size() != 1) fail_expected(node, "one argument of Cardinality");
  const TlaNode& set = node.children.front();
  if (is_name(set, kTlaProcesses)) return symbol(kTlaProcessCount);
  if (set.kind != TlaKind::kFilter) fail_expected(set, "a set {p \\in Processes : ...}");
  LinearExpr sum;
  for (const auto& [body, count] : by_location(set)) {
    if (body == truth(true)) {
      sum = count;
    } else if (body != truth(false)) {
      fail_expected(set.children[1], "a condition on ProcessesLocations alone inside Cardinality");
    }
  }
  return sum;
}

}  // namespace parley
