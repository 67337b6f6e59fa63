#include "models/readers/tla/tla_expansion.hpp"

#include <utility>

#include "support/error.hpp"

namespace parley {
namespace {

constexpr std::size_t kMaxExpandedNodes = 2'000'000;

TlaNode without_children(const TlaNode& node) {
  return {.kind = node.kind, .token = node.token, .children = {}, .expanded = true};
}

// The union of two enumerated sets is one, and so may declare locations or bound a quantifier.
TlaNode with_union_enumerated(TlaNode node) {
  if (!is_operator(node, "\\cup") || node.children[0].kind != TlaKind::kSet || node.children[1].kind != TlaKind::kSet)
    return node;
  TlaNode all = std::move(node.children[0]);
  all.definition = nullptr;
  for (TlaNode& member : node.children[1].children) all.children.push_back(std::move(member));
  return all;
}

}  // namespace

TlaExpander::TlaExpander(const TlaModule& module, std::string_view file_name)
    : module_(module), file_name_(file_name), primitives_{"TRUE", "FALSE", "Nat", "Int", "Cardinality", "IsFiniteSet"} {
  for (const Token& name : module.constants) primitives_.insert(name.text);
  for (const Token& name : module.variables) primitives_.insert(name.text);
  for (std::size_t i = 0; i < module.definitions.size(); ++i) definitions_.emplace(module.definitions[i].name.text, i);
}

const TlaDefinition* TlaExpander::find(std::string_view name) const {
  const auto at = definitions_.find(name);
  return at == definitions_.end() ? nullptr : &module_.definitions[at->second];
}

void TlaExpander::fail(const TlaNode& where, const std::string& expectation) const {
  throw InputError(file_name_, place_of(where.token), expectation);
}

void TlaExpander::charge(const TlaNode& node, int depth) {
  if (depth > kMaxTlaHeight) fail(node, "expected at most 2000 levels of expressions and definitions, found more");
  if (++nodes_ > kMaxExpandedNodes) fail(node, "expected a smaller file: its expressions grow too large");
}

void TlaExpander::charge_copy(const TlaNode& node, int depth) {
  charge(node, depth);
  for (const TlaNode& child : node.children) charge_copy(child, depth + 1);
}

TlaNode TlaExpander::expand(const TlaNode& node) {
  return expand(node, {.visible = module_.definitions.size()});
}

TlaNode TlaExpander::expand(const TlaNode& node, Scope scope) {
  charge(node, ++scope.depth);
  switch (node.kind) {
    case TlaKind::kName:
    case TlaKind::kApply:
      return expand_name(node, scope);
    case TlaKind::kFilter:
    case TlaKind::kFunction:
    case TlaKind::kForAll:
    case TlaKind::kExists:
      return expand_binder(node, scope);
    case TlaKind::kLet: {
      const Binding binding{.name = node.token.text, .let = &node, .outer = scope.bindings};
      return expand(node.children[1], {&binding, scope.visible, scope.depth});
    }
    default:
      return with_union_enumerated(expand_children(node, scope));
  }
}

TlaNode TlaExpander::expand_children(const TlaNode& node, const Scope& scope) {
  TlaNode result = without_children(node);
  result.children.reserve(node.children.size());
  for (const TlaNode& child : node.children) result.children.push_back(expand(child, scope));
  return result;
}

TlaNode TlaExpander::expand_name(const TlaNode& node, const Scope& scope) {
  const Binding* binding = scope.bindings;
  while (binding != nullptr && binding->name != node.token.text) binding = binding->outer;
  if (binding != nullptr && binding->let != nullptr) {
    const std::vector<TlaNode>& parts = binding->let->children;
    std::vector<Token> parameters;
    for (std::size_t i = 2; i < parts.size(); ++i) parameters.push_back(parts[i].token);
    return call(node, scope, parameters, parts[0], {binding->outer, scope.visible, scope.depth});
  }
  if (binding != nullptr) {
    if (node.kind == TlaKind::kApply) fail(node, "expected an operator, found the parameter " + describe(node.token));
    charge_copy(*binding->value, scope.depth);
    return *binding->value;
  }
  const auto found = definitions_.find(node.token.text);
  if (found != definitions_.end() && found->second < scope.visible) {
    const TlaDefinition& definition = module_.definitions[found->second];
    used_.insert(definition.name.text);
    TlaNode result = call(node, scope, definition.parameters, definition.body, {nullptr, found->second, scope.depth});
    result.definition = &definition.name;
    return result;
  }
  if (!primitives_.contains(node.token.text))
    fail(node, "expected a declared name, found " + describe(node.token) + ", which is not declared before");
  return expand_children(node, scope);
}

TlaNode TlaExpander::call(const TlaNode& node, const Scope& scope, const std::vector<Token>& parameters,
                          const TlaNode& body, Scope inner) {
  if (node.children.size() != parameters.size())
    fail(node, "expected " + std::to_string(parameters.size()) + " argument(s) of " + describe(node.token) +
                   ", found " + std::to_string(node.children.size()));
  const TlaNode arguments = expand_children(node, scope);
  std::vector<Binding> bindings(parameters.size());
  for (std::size_t i = 0; i < parameters.size(); ++i) {
    bindings[i] = {.name = parameters[i].text, .value = &arguments.children[i], .outer = inner.bindings};
    inner.bindings = &bindings[i];
  }
  return expand(body, inner);
}

TlaNode TlaExpander::expand_binder(const TlaNode& node, const Scope& scope) {
  const auto body_with = [&](const TlaNode& value) {
    const Binding binding{.name = node.token.text, .value = &value, .outer = scope.bindings};
    return expand(node.children[1], {&binding, scope.visible, scope.depth});
  };
  TlaNode domain = expand(node.children[0], scope);
  TlaNode result = without_children(node);
  if (domain.kind == TlaKind::kSet && (node.kind == TlaKind::kForAll || node.kind == TlaKind::kExists)) {
    result.kind = TlaKind::kInfix;
    result.token.text = node.kind == TlaKind::kForAll ? "/\\" : "\\/";
    for (const TlaNode& member : domain.children) result.children.push_back(body_with(member));
    return result;
  }
  // Numbered, so that a binder of the same name inside an operator cannot capture its argument.
  result.binder = ++binders_;
  TlaNode variable = result;
  variable.kind = TlaKind::kBound;
  result.children.push_back(std::move(domain));
  result.children.push_back(body_with(variable));
  return result;
}

}  // namespace parley
