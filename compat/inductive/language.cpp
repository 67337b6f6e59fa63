#include "compat/inductive/language.hpp"

#include <algorithm>
#include <utility>

#include "checker/inductive/rewriting.hpp"
#include "models/first_order/evaluator.hpp"
#include "models/first_order/formula_text.hpp"
#include "models/first_order/fragment.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kVariablesPerSort = 4;
constexpr std::size_t kMaxAbbreviationArity = 4;
constexpr std::size_t kMaxAbbreviations = 300;
constexpr std::size_t kMaxApplications = 1000;  // of one symbol
constexpr std::size_t kMaxPrefixes = 2000;      // of one length

using BySort = std::vector<std::vector<VariableId>>;

BySort add_variables(Model& model) {
  BySort variables(model.sorts.size());
  for (SortId sort = kFirstDeclaredSort; sort < variables.size(); ++sort) {
    while (variables[sort].size() < kVariablesPerSort) {
      variables[sort].push_back(model.variables.size());
      model.variables.push_back({"X", sort});
    }
  }
  return variables;
}

// The symbol applied to the given terms, at most two of them function applications.
std::vector<Term> applications(const Model& model, SymbolId id, const std::vector<std::vector<Term>>& terms) {
  const std::vector<SortId>& domain = model.symbols[id].domain;
  Universe choices(terms.size());
  for (SortId sort = 0; sort < terms.size(); ++sort) choices[sort] = terms[sort].size();
  std::vector<Term> found;
  for (std::size_t i = 0; i < table_size(choices, domain) && found.size() < kMaxApplications; ++i) {
    Node node{.op = Op::kApply, .id = id};
    for (const Value choice : tuple_at(choices, domain, i))
      node.operands.push_back(terms[domain[node.operands.size()]][static_cast<std::size_t>(choice)]);
    if (std::ranges::count_if(node.operands, [](const Term& term) { return term->depth > 1; }) <= 2)
      found.push_back(make_term(std::move(node)));
  }
  return found;
}

// Each relation applied to distinct variables, the first ones of each sort.
std::vector<Term> generic_atoms(const Model& model, const BySort& variables) {
  std::vector<Term> atoms;
  for (SymbolId id = 0; id < model.symbols.size(); ++id) {
    Node node{.op = Op::kApply, .id = id};
    std::vector<std::size_t> used(variables.size());
    for (const SortId sort : model.symbols[id].domain)
      if (used[sort] < variables[sort].size()) node.operands.push_back(make_variable(variables[sort][used[sort]++]));
    if (model.symbols[id].range == kBoolSort && node.operands.size() == model.symbols[id].domain.size())
      atoms.push_back(make_term(std::move(node)));
  }
  return atoms;
}

bool stratified_with(const Model& model, const Term& formula) {
  Scenario scenario;
  scenario.facts.push_back({formula});
  for (const Invariant& invariant : model.invariants) scenario.facts.push_back({invariant.formula});
  return outside_fragment(model, scenario).empty();
}

}  // namespace

Language::Language(Model& model, Existentials existentials) : model_(model), universal_(add_variables(model)) {
  const BySort inner = add_variables(model);
  vocabulary_ = model;
  if (existentials == Existentials::kNone) return;
  stratified_ = stratified_with(model, make_boolean(true));
  for (const Invariant& invariant : model.invariants) add_subformulas(invariant.formula);
  for (const Transition& transition : model.transitions)
    for (const Term& part : conjuncts(transition.body)) add_subformulas(part);
  const std::vector<Term> generic = generic_atoms(model, inner);
  for (const Term& atom : generic) add_projections(atom);
  for (SortId sort = kFirstDeclaredSort; existentials == Existentials::kEnumerated && sort < inner.size(); ++sort)
    add_witnesses(generic, inner[sort][0]);
}

void Language::abbreviate(const Term& formula, bool may_close_cycle) {
  const std::vector<VariableId> parameters = free_variables(formula);
  if (parameters.size() > kMaxAbbreviationArity || abbreviations_.size() == kMaxAbbreviations) return;
  const bool varies = any_node(formula, [&](const Node& node) {
    return node.op == Op::kApply && model_.symbols[node.id].mutability != Mutability::kImmutable;
  });
  const Term closed = quantify(Op::kForall, parameters, formula);
  const std::string text = to_pyv(model_, closed);
  if (!varies || std::ranges::count(seen_, text) > 0) return;
  if (stratified_ && !may_close_cycle && !stratified_with(model_, closed)) return;
  seen_.push_back(text);
  abbreviations_.push_back({parameters, formula});
  Symbol& symbol = vocabulary_.symbols.emplace_back();
  for (const VariableId parameter : parameters) symbol.domain.push_back(model_.variables[parameter].sort);
}

void Language::add_subformulas(const Term& formula) {
  for (const Term& operand : formula->operands) add_subformulas(operand);
  if (formula->bound.empty() || formula->reads_next) return;
  if (formula->op == Op::kExists) return abbreviate(formula, true);
  // "Some quorum satisfied this guard": a witness of a sort that the state does not record.
  for (const VariableId parameter : free_variables(formula)) {
    const bool recorded = std::ranges::any_of(model_.symbols, [&](const Symbol& symbol) {
      return symbol.mutability == Mutability::kMutable &&
             std::ranges::count(symbol.domain, model_.variables[parameter].sort) > 0;
    });
    if (!recorded) abbreviate(quantify(Op::kExists, {parameter}, formula), true);
  }
}

void Language::add_projections(const Term& atom) {
  for (const VariableId variable : free_variables(atom)) {
    abbreviate(quantify(Op::kExists, {variable}, atom));
    std::vector<VariableId> others = free_variables(atom);
    std::erase(others, variable);
    if (others.size() > 1) abbreviate(quantify(Op::kExists, others, atom));
  }
}

// exists witness. a & b, with or without a third literal that is negated; a is immutable, such as membership.
void Language::add_witnesses(const std::vector<Term>& atoms, VariableId witness) {
  std::vector<Term> about = atoms;
  std::erase_if(about, [&](const Term& atom) { return !mentions_variable(atom, witness); });
  for (std::size_t a = 0; a < about.size(); ++a) {
    if (model_.symbols[about[a]->id].mutability != Mutability::kImmutable) continue;
    for (std::size_t b = 0; b < about.size() && abbreviations_.size() < kMaxAbbreviations; ++b) {
      if (a == b) continue;
      abbreviate(quantify(Op::kExists, {witness}, make_term(Op::kAnd, {about[a], about[b]})));
      for (const Term& third : about)
        if (third != about[a] && third != about[b])
          abbreviate(quantify(Op::kExists, {witness}, make_term(Op::kAnd, {about[a], about[b], negate(third)})));
    }
  }
}

State Language::extend(const Universe& universe, State state) const {
  Evaluator evaluator(vocabulary_, universe);
  for (const Abbreviation& abbreviation : abbreviations_) {
    const std::vector<SortId>& domain = vocabulary_.symbols[state.size()].domain;
    std::size_t size = 1;
    for (const SortId sort : domain) size *= universe[sort];
    Table table(size);
    for (std::size_t index = 0; index < table.size(); ++index) {
      const std::vector<Value> tuple = tuple_at(universe, domain, index);
      for (std::size_t i = 0; i < tuple.size(); ++i) evaluator.bind(abbreviation.parameters[i], tuple[i]);
      table[index] = evaluator.evaluate(abbreviation.formula, state);
    }
    for (const VariableId parameter : abbreviation.parameters) evaluator.bind(parameter, kUndefined);
    state.push_back(std::move(table));
  }
  return state;
}

Term Language::expand(const Term& formula) const {
  return rewrite(formula, [&](const Term& atom) -> Term {
    if (!is_abbreviation(atom)) return nullptr;
    const Abbreviation& abbreviation = abbreviations_[atom->id - model_.symbols.size()];
    return rewrite(abbreviation.formula, [&](const Term& term) -> Term {
      for (std::size_t i = 0; term->op == Op::kVariable && i < atom->operands.size(); ++i)
        if (term->id == abbreviation.parameters[i]) return atom->operands[i];
      return nullptr;
    });
  });
}

std::vector<std::vector<VariableId>> Language::prefixes(std::size_t count) const {
  if (count == 0) return {{}};
  std::vector<std::vector<VariableId>> longer;
  for (const std::vector<VariableId>& prefix : prefixes(count - 1)) {
    for (const std::vector<VariableId>& variables : universal_) {
      const auto next = prefix.empty() ? variables.begin() : std::ranges::upper_bound(variables, prefix.back());
      if (next != variables.end() && longer.size() < kMaxPrefixes) longer.emplace_back(prefix).push_back(*next);
    }
  }
  return longer;
}

std::vector<Term> Language::atoms(const std::vector<VariableId>& variables) const {
  std::vector<std::vector<Term>> terms(model_.sorts.size());
  for (const VariableId variable : variables) terms[model_.variables[variable].sort].push_back(make_variable(variable));
  const std::vector<std::vector<Term>> plain = terms;
  for (SymbolId id = 0; id < model_.symbols.size(); ++id)
    if (const SortId range = model_.symbols[id].range; range != kBoolSort)
      for (const Term& term : applications(model_, id, plain)) terms[range].push_back(term);
  std::vector<Term> found;
  for (SymbolId id = 0; id < vocabulary_.symbols.size(); ++id)
    if (vocabulary_.symbols[id].range == kBoolSort)
      for (const Term& atom : applications(vocabulary_, id, terms)) found.push_back(atom);
  for (const std::vector<Term>& comparable : terms)
    for (std::size_t a = 0; a < comparable.size() && a * a < 2 * kMaxApplications; ++a)
      for (std::size_t b = 0; b < a; ++b) found.push_back(make_term(Op::kEqual, {comparable[b], comparable[a]}));
  return found;
}

}  // namespace parley::first_order
