#include "models/first_order/resolver.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace parley::first_order {
namespace {

constexpr std::size_t kMaxTerms = 1'000'000;
constexpr std::size_t kMaxDepth = 500;
constexpr std::size_t kMaxList = 256;

bool calls_old(const Expression& expression) {
  return (expression.head.text == "old" && !expression.operands.empty()) ||
         std::ranges::any_of(expression.operands, calls_old);
}

bool is_upper_case(std::string_view name) {
  return std::ranges::any_of(name, [](char c) { return c >= 'A' && c <= 'Z'; }) &&
         std::ranges::none_of(name, [](char c) { return c >= 'a' && c <= 'z'; });
}

void require_arguments(const Expression& call, std::size_t count) {
  if (call.operands.size() == count) return;
  reject(call.head, std::to_string(count) + " argument(s) for '" + std::string(call.head.text) + "'",
         std::to_string(call.operands.size()));
}

// `let` binds a value but is expanded by substitution. Below a temporal operator the two differ.
bool is_read_later(const Term& value, const Term& body) {
  return any_node(body, [&](const Node& node) {
    return node.op == Op::kEventually &&
           any_node(node.operands[0], [&](const Node& inner) { return &inner == value.get(); });
  });
}

Term integer(const Token& token) {
  Value value = 0;
  if (std::from_chars(token.text.data(), token.text.data() + token.text.size(), value).ec != std::errc())
    reject(token, "an integer below 2^63", "a larger one");
  return make_term({.op = Op::kInteger, .value = value});
}

}  // namespace

Resolver::Resolver(const std::vector<Declaration>& declarations, Model& model, bool substitutes_arguments)
    : model_(model), substitutes_arguments_(substitutes_arguments) {
  for (const Declaration& declaration : declarations) {
    if (declaration.keyword.text != "sort") continue;
    if (!sorts_.emplace(declaration.name.text, model.sorts.size()).second)
      reject(declaration.name, "a sort that is not declared yet");
    if (model.sorts.size() >= kFirstDeclaredSort + kMaxList) reject(declaration.name, "at most 256 sorts", "more");
    model.sorts.emplace_back(declaration.name.text);
  }
  for (SortId sort = 0; sort < model.sorts.size(); ++sort) parents_.push_back(sort);
  for (const Declaration& declaration : declarations) {
    declare(declaration);
    old_dialect_ |= calls_old(declaration.body);
  }
  if (symbols_.contains("old") || definitions_.contains("old")) old_dialect_ = false;
}

void Resolver::declare(const Declaration& declaration) {
  const std::string_view keyword = declaration.keyword.text;
  const std::string_view name = declaration.name.text;
  if (keyword == "safety") definitions_[keyword].push_back(&declaration);
  if (keyword == "sort" || keyword == "liveness" || keyword == "assume" || name.empty()) return;
  if (keyword != "relation" && !declaration.range) return definitions_[name].push_back(&declaration);
  if (!symbols_.emplace(name, model_.symbols.size()).second)
    reject(declaration.name, "a name that is not declared yet");
  Symbol added{std::string(name), {}, kBoolSort, declaration.mutability};
  if (declaration.range) added.range = sort_named(*declaration.range);
  for (const Token& sort : declaration.domain) {
    added.domain.push_back(sort_named(sort));
    if (added.domain.back() == kIntSort) reject(sort, "a declared sort as argument");
  }
  model_.symbols.push_back(std::move(added));
}

void Resolver::warn(const Token& at, const std::string& text) {
  if (!warned_.insert(text).second) return;
  model_.warnings.push_back("line " + std::to_string(at.line) + ", column " + std::to_string(at.column) + ": " + text);
}

SortId Resolver::sort_named(const Token& name) const {
  if (!sorts_.contains(name.text)) reject(name, "a declared sort");
  return sorts_.at(name.text);
}

SymbolId Resolver::symbol(const Token& name) const {
  if (!symbols_.contains(name.text)) reject(name, "a declared relation, constant or function");
  return symbols_.at(name.text);
}

Resolver::Cell Resolver::root(Cell cell) {
  while (parents_[cell] != cell) cell = parents_[cell] = parents_[parents_[cell]];
  return cell;
}

void Resolver::unify(const Token& at, Cell expected, Cell found) {
  expected = root(expected);
  found = root(found);
  if (expected != found && std::max(expected, found) < model_.sorts.size())
    reject(at, "sort " + model_.sorts[expected], "sort " + model_.sorts[found]);
  parents_[std::max(expected, found)] = std::min(expected, found);
}

Resolver::Typed Resolver::fresh(const Binder& binder) {
  const Cell cell = parents_.size();
  parents_.push_back(binder.sort ? sort_named(*binder.sort) : cell);
  unsorted_.push_back(binder.name);
  model_.variables.push_back({std::string(binder.name.text)});
  ++resolved_;
  return {make_variable(model_.variables.size() - 1), cell};
}

std::vector<VariableId> Resolver::bind(const std::vector<Binder>& binders, Scope& scope) {
  std::vector<VariableId> variables;
  for (const Binder& binder : binders) {
    if (variables.size() == kMaxList) reject(binder.name, "at most 256 variables", "more");
    for (const VariableId earlier : variables)
      if (model_.variables[earlier].name == binder.name.text) reject(binder.name, "each variable once");
    scope.locals.push_back({binder.name.text, fresh(binder)});
    variables.push_back(scope.locals.back().value.term->id);
  }
  return variables;
}

void Resolver::assign_sorts() {
  VariableId variable = model_.variables.size() - unsorted_.size();
  for (const Token& name : unsorted_) {
    const Cell sort = root(model_.sorts.size() + variable);
    if (sort >= model_.sorts.size()) reject(name, "a variable whose sort is given or can be inferred");
    model_.variables[variable++].sort = sort;
  }
  unsorted_.clear();
}

Resolver::Scope Resolver::scope_of(const Declaration& declaration, std::size_t first) const {
  return {declaration.states, first, old_dialect_ && declaration.states == 2 ? 1U : 0U};
}

Term Resolver::body(const Declaration& declaration, std::vector<VariableId>& parameters) {
  if (declaration.keyword.text == "definition" && symbols_.contains(declaration.name.text))
    reject(declaration.name, "a name that is declared once");
  named_next_.clear();
  Scope scope = scope_of(declaration, 0);
  parameters = bind(declaration.parameters, scope);
  Term term = close(declaration.body, scope);
  assign_sorts();
  return term;
}

Term Resolver::closed(const Expression& expression, SortId sort) {
  Scope scope;
  Term term = close(expression, scope, sort);
  assign_sorts();
  return term;
}

Term Resolver::close(const Expression& expression, Scope& scope, SortId sort) {
  const Term term = expect(expression, scope, sort);
  if (sort != kBoolSort && !scope.implicit.empty()) reject(expression.head, "a term without free variables");
  std::vector<VariableId> variables;
  variables.reserve(scope.implicit.size());
  for (const Local& local : scope.implicit) variables.push_back(local.value.term->id);
  return quantify(Op::kForall, variables, term);
}

Term Resolver::expect(const Expression& expression, Scope& scope, Cell sort) {
  const Typed typed = resolve(expression, scope);
  unify(expression.head, sort, typed.sort);
  return typed.term;
}

Resolver::Typed Resolver::resolve(const Expression& expression, Scope& scope) {
  const auto limit = [&](std::size_t terms, std::size_t depth) {
    if (terms > kMaxTerms) reject(expression.head, "at most 1,000,000 terms with definitions expanded", "more");
    if (depth > kMaxDepth) reject(expression.head, "at most 500 levels with definitions expanded", "more");
  };
  limit(++resolved_, ++depth_);
  Typed typed = dispatch(expression, scope);
  --depth_;
  limit(typed.term->size, typed.term->depth);
  return typed;
}

Resolver::Typed Resolver::dispatch(const Expression& expression, Scope& scope) {
  const std::string_view head = expression.head.text;
  if (expression.head.kind == Token::Kind::kNumber) return {integer(expression.head), kIntSort};
  if (head == "true" || head == "false") return {make_boolean(head == "true")};
  if (head == "new" || (old_dialect_ && head == "old")) return other_state(expression, scope);
  if (expression.head.kind == Token::Kind::kName || head == "safety") return named(expression, scope);
  for (const std::string_view word : {"always", "eventually", "weak", "strong", "taken", "enabled"})
    if (head == word) return {temporal(expression, scope)};
  if (!expression.binders.empty()) return binding(expression, scope);
  if (head == "=" || head == "!=" || head == "~=" || head == "distinct") return equality(expression, scope);
  if (head != "if") return operation(expression, scope);
  const Term condition = expect(expression.operands[0], scope, kBoolSort);
  const Typed then = resolve(expression.operands[1], scope);
  const Term otherwise = expect(expression.operands[2], scope, then.sort);
  return {make_term(Op::kIf, {condition, then.term, otherwise}), then.sort};
}

Resolver::Typed Resolver::binding(const Expression& expression, Scope& scope) {
  const std::size_t outer = scope.locals.size();
  Typed result;
  if (expression.head.text == "let") {
    Typed value = fresh(expression.binders[0]);
    value.term = expect(expression.operands[0], scope, value.sort);
    scope.locals.push_back({expression.binders[0].name.text, value});
    result = resolve(expression.operands[1], scope);
    if (!model_.is_rigid(value.term) && is_read_later(value.term, result.term))
      reject(expression.head, "an immutable value in a 'let' around a temporal operator, or 'forall X. X = ... -> ...'",
             "one that may change");
  } else {
    const std::vector<VariableId> variables = bind(expression.binders, scope);
    const Op quantifier = expression.head.text == "forall" ? Op::kForall : Op::kExists;
    result.term = quantify(quantifier, variables, expect(expression.operands[0], scope, kBoolSort));
  }
  scope.locals.resize(outer);
  return result;
}

Resolver::Typed Resolver::other_state(const Expression& expression, Scope& scope) {
  require_arguments(expression, 1);
  const std::size_t target = expression.head.text == "new" ? 1 : 0;
  if (old_dialect_ && (target == 1 || expression.primes > 0))
    reject(expression.head, "either old() or new() in one file", "both");
  if (scope.states < 2 || scope.offset == target) reject(expression.head, "an expression over one state");
  scope.offset = target;
  Typed typed = resolve(expression.operands[0], scope);
  scope.offset = 1 - target;
  return typed;
}

Resolver::Typed Resolver::equality(const Expression& expression, Scope& scope) {
  if (expression.operands.size() > kMaxList) reject(expression.head, "at most 256 arguments", "more");
  const Typed first = resolve(expression.operands[0], scope);
  std::vector<Term> terms{first.term};
  std::vector<Term> pairs;
  for (std::size_t i = 1; i < expression.operands.size(); ++i) {
    const Term term = expect(expression.operands[i], scope, first.sort);
    for (const Term& earlier : terms) pairs.push_back(make_term(Op::kEqual, {earlier, term}));
    terms.push_back(term);
  }
  resolved_ += pairs.size();
  const Term some_equal = make_term(Op::kOr, pairs);
  return {expression.head.text == "=" ? some_equal : negate(some_equal)};
}

Resolver::Typed Resolver::operation(const Expression& expression, Scope& scope) {
  const std::string_view head = expression.head.text;
  const bool logical = head == "!" || head == "~" || head == "&" || head == "|" || head.ends_with("->");
  std::vector<Term> terms;
  terms.reserve(expression.operands.size());
  for (const Expression& operand : expression.operands)
    terms.push_back(expect(operand, scope, logical ? kBoolSort : kIntSort));
  if (terms.size() == 1) return {negate(terms[0])};
  if (head == "->") terms[0] = negate(terms[0]);
  if (head == "<->") return {make_term(Op::kEqual, terms)};
  if (logical) return {make_term(head == "&" ? Op::kAnd : Op::kOr, terms)};
  if (head == "*") return {make_term(Op::kMultiply, terms), kIntSort};
  if (head == "+" || head == "-") return {make_term(head == "+" ? Op::kAdd : Op::kSubtract, terms), kIntSort};
  if (head == ">" || head == "<=") std::swap(terms[0], terms[1]);
  const Term less = make_term(Op::kLess, terms);
  return {head.ends_with('=') ? negate(less) : less};
}

Resolver::Typed Resolver::named(const Expression& expression, Scope& scope) {
  const std::string_view name = expression.head.text;
  const bool plain = expression.operands.empty() && expression.primes == 0;
  if (old_dialect_ && expression.primes > 0) reject(expression.head, "either old() or primes in one file", "both");
  for (const std::vector<Local>* locals : {&scope.locals, &scope.implicit}) {
    const auto local = std::find_if(locals->rbegin(), locals->rend(), [&](const Local& it) { return it.name == name; });
    if (local == locals->rend()) continue;
    if (!plain) reject(expression.head, "no arguments or primes on a variable");
    if (local->argument != nullptr && scope.offset == 1) return argument_in_next_state(*local);
    resolved_ += local->value.term->size - 1;
    return local->value;
  }
  if (plain && is_upper_case(name) && (symbols_.contains(name) || definitions_.contains(name)))
    warn(expression.head,
         std::string(name) + " looks like a universal variable, but is declared and so has one value; rename it");
  if (symbols_.contains(name)) return apply(symbols_.at(name), expression, scope);
  if (const auto found = definitions_.find(name); found != definitions_.end()) {
    if (found->second.size() > 1 && name != "safety") reject(expression.head, "a name that is declared once");
    if (name == "safety") require_arguments(expression, 0);
    std::vector<Term> parts;
    for (const Declaration* definition : found->second) parts.push_back(expand(*definition, expression, scope));
    return {make_term(Op::kAnd, parts)};
  }
  if (!plain || !is_upper_case(name)) reject(expression.head, "a declared name or an upper-case variable");
  if (scope.implicit.size() == kMaxList) reject(expression.head, "at most 256 variables", "more");
  scope.implicit.push_back({name, fresh({expression.head})});
  return scope.implicit.back().value;
}

// mypyvy expands a definition as a macro (expand_macros in its syntax.py), so new() around a parameter applies to the
// argument. Its check of `modifies` still sees the argument in the caller's state.
Resolver::Typed Resolver::argument_in_next_state(const Local& parameter) {
  std::set<SymbolId> named_before = std::exchange(named_next_, {});
  ++parameter.caller->offset;
  const Term term = expect(*parameter.argument, *parameter.caller, parameter.value.sort);
  --parameter.caller->offset;
  named_next_ = std::move(named_before);
  return {term, parameter.value.sort};
}

Resolver::Typed Resolver::apply(SymbolId id, const Expression& expression, Scope& scope) {
  const Symbol& applied = model_.symbols[id];
  require_arguments(expression, applied.domain.size());
  Node node{.op = Op::kApply, .id = id};
  if (applied.mutability != Mutability::kImmutable) {
    const std::size_t offset = scope.offset + expression.primes;
    if (scope.states == 0) reject(expression.head, "an immutable symbol");
    if (offset >= scope.states) reject(expression.head, "an expression over one state", "a prime");
    node.next = scope.first + offset == 1;
    if (node.next) named_next_.insert(id);
    if (expression.primes > 0 && !applied.domain.empty() && !expanding_.empty() &&
        !expanding_.back()->parameters.empty())
      warn(expression.head, applied.name + " is read in the next state, but mypyvy ignores this prime inside " +
                                std::string(expanding_.back()->name.text) + "; write new(...)");
  } else if (expression.primes > 0) {
    reject(expression.head, "a mutable symbol before a prime");
  }
  for (std::size_t i = 0; i < applied.domain.size(); ++i)
    node.operands.push_back(expect(expression.operands[i], scope, applied.domain[i]));
  return {make_term(std::move(node)), applied.range};
}

// Each expansion binds fresh variables, so an argument cannot be captured.
Term Resolver::expand(const Declaration& definition, const Expression& call, Scope& scope) {
  require_arguments(call, definition.parameters.size());
  if (std::ranges::count(expanding_, &definition) > 0) reject(call.head, "a definition that does not use itself");
  const std::size_t offset = old_dialect_ && definition.states == 2 ? 1 - scope.offset : scope.offset + call.primes;
  if (definition.states > 0 && offset + definition.states > scope.states)
    reject(call.head, "a definition over fewer states");
  Scope inner = scope_of(definition, scope.first + offset);
  bind(definition.parameters, inner);
  for (std::size_t i = 0; i < call.operands.size(); ++i) {
    Local& parameter = inner.locals[i];
    parameter.value.term = expect(call.operands[i], scope, parameter.value.sort);
    // The versions of mypyvy that read old() pass arguments by value.
    if (substitutes_arguments_ && !old_dialect_) parameter.argument = &call.operands[i];
    parameter.caller = &scope;
  }
  expanding_.push_back(&definition);
  Term term = close(definition.body, inner);
  expanding_.pop_back();
  if (call.primes > 0 && term->reads_next)
    warn(call.head, "the primed definition " + std::string(call.head.text) +
                        " is read in the next state, but mypyvy ignores this prime; write new(...)");
  return term;
}

}  // namespace parley::first_order
