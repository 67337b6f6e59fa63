#include "checker/inductive/cubes.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "checker/inductive/rewriting.hpp"
#include "models/first_order/formula_text.hpp"
#include "models/first_order/fragment.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kMaxParameters = 4;  // of a predicate that is more than one symbol
constexpr std::size_t kMaxQuantified = 300;
constexpr std::size_t kMaxPredicateSize = 40;
constexpr std::size_t kQuantifiedCost = 3;
constexpr std::size_t kJoinCost = 4;

Term new_variable(Model& model, SortId sort) {
  model.variables.push_back({"X", sort});
  return make_variable(model.variables.size() - 1);
}

// By symbol: whether a goal or a guard reads it, directly or through updates of other symbols.
std::vector<bool> cone_of_influence(const Model& model) {
  std::vector<bool> inside(model.symbols.size());
  const auto include = [&](const Term& formula) {
    any_node(formula, [&](const Node& node) {
      if (node.op == Op::kApply) inside[node.id] = true;
      return false;
    });
  };
  const Term initial = make_term(Op::kAnd, model.initial);
  for (SymbolId id = 0; id < inside.size(); ++id)  // axioms and initial states may tie these to the others
    inside[id] = model.symbols[id].mutability == Mutability::kImmutable &&
                 (!model.symbols[id].domain.empty() || mentions_symbol(initial, id));
  for (const Invariant& goal : model.invariants) include(goal.formula);
  for (std::vector<bool> before; std::exchange(before, inside) != inside;) {
    for (const Transition& transition : model.transitions)
      for (const Term& part : conjuncts(transition.body))
        if (!part->reads_next || any_node(part, [&](const Node& node) { return node.next && inside[node.id]; }))
          include(part);
    for (SymbolId id = 0, derived = 0; id < inside.size(); ++id) {
      if (model.symbols[id].mutability != Mutability::kDerived) continue;
      if (inside[id]) include(model.derived[derived]);
      ++derived;
    }
  }
  return inside;
}

// Earlier predicates take precedence when two would close a cycle of sorts.
class Vocabulary {
 public:
  explicit Vocabulary(Model& model) : model_(model), cone_(cone_of_influence(model)), shared_(model.sorts.size()) {}

  std::vector<Predicate> build() {
    stratified_.steps = {model_.any_step()};
    for (const Invariant& goal : model_.invariants) stratified_.facts.push_back({goal.formula});
    // If the model itself has a cycle, its own quantified formulas and those about quorums cannot make it worse.
    tolerate_cycles_ = !outside_fragment(model_, stratified_).empty();
    add_symbols();
    for (const Invariant& goal : model_.invariants) add_subformulas(goal.formula, true);
    for (const Transition& transition : model_.transitions) add_guards(transition);
    for (const Term& atom : atoms_) add_quorum_predicates(atom);
    for (const Transition& transition : model_.transitions)
      for (const Term& part : conjuncts(transition.body)) add_subformulas(part, false);
    tolerate_cycles_ = false;
    for (const Term& atom : atoms_) add_projections(atom);
    for (std::size_t a = 0; a < atoms_.size(); ++a)
      for (std::size_t b = 0; b < a && quantified_ < kMaxQuantified; ++b) add_joins(atoms_[b], atoms_[a]);
    return std::move(predicates_);
  }

 private:
  SortId sort_of(VariableId variable) const { return model_.variables[variable].sort; }

  Term fresh(SortId sort) { return new_variable(model_, sort); }

  Term applied(SymbolId id) {
    Node node{.op = Op::kApply, .id = id};
    for (const SortId sort : model_.symbols[id].domain) node.operands.push_back(fresh(sort));
    return make_term(std::move(node));
  }

  bool varies(const Term& formula) const {
    return any_node(formula, [&](const Node& node) {
      return node.op == Op::kApply && model_.symbols[node.id].mutability != Mutability::kImmutable;
    });
  }

  bool in_cone(const Term& formula) const {
    return !any_node(formula, [&](const Node& node) { return node.op == Op::kApply && !cone_[node.id]; });
  }

  bool add(const Term& formula, std::size_t cost, bool negated_only) {
    Predicate predicate{formula, free_variables(formula), {}, cost, negated_only, in_cone(formula)};
    for (const VariableId parameter : predicate.parameters) predicate.domain.push_back(sort_of(parameter));
    const Term closed = quantify(Op::kForall, predicate.parameters, formula);
    if (std::ranges::count(predicate.domain, kIntSort) > 0 || !seen_.insert(to_pyv(model_, closed)).second)
      return false;
    if (formula->has_quantifier && predicate.stratified && !tolerate_cycles_) {
      stratified_.facts.push_back({closed});
      predicate.stratified = outside_fragment(model_, stratified_).empty();
      if (!predicate.stratified) stratified_.facts.pop_back();
    }
    predicates_.push_back(std::move(predicate));
    return true;
  }

  void add_exists(const std::vector<VariableId>& witnesses, const std::vector<Term>& parts, std::size_t cost) {
    const Term formula = quantify(Op::kExists, witnesses, make_term(Op::kAnd, parts));
    if (quantified_ == kMaxQuantified || formula->size > kMaxPredicateSize || !formula->has_quantifier) return;
    const std::size_t parameters = free_variables(formula).size();
    if (parameters <= kMaxParameters && (parameters == 0 || varies(formula)) && add(formula, cost, true)) ++quantified_;
  }

  // Each occurrence of a variable becomes the next shared one of its sort, so that atoms join where their sorts match.
  void add_atom(const Term& atom) {
    std::vector<std::size_t> used(shared_.size());
    const Term generic = rewrite(atom, [&](const Term& term) -> Term {
      if (term->op != Op::kVariable) return nullptr;
      const SortId sort = sort_of(term->id);
      if (used[sort] == shared_[sort].size()) shared_[sort].push_back(fresh(sort));
      return shared_[sort][used[sort]++];
    });
    const bool has_constant = std::ranges::any_of(
        atom->operands, [](const Term& term) { return term->op == Op::kApply && term->operands.empty(); });
    if (add(generic, kAtomCost, false) && in_cone(generic) && atom->op == Op::kApply && !has_constant)
      atoms_.push_back(generic);
  }

  void add_symbols() {
    for (SortId sort = kFirstDeclaredSort; sort < model_.sorts.size(); ++sort)
      add(make_term(Op::kEqual, {fresh(sort), fresh(sort)}), kAtomCost, true);
    for (SymbolId id = 0; id < model_.symbols.size(); ++id) {
      const SortId range = model_.symbols[id].range;
      if (range != kIntSort)
        add_atom(range == kBoolSort ? applied(id) : make_term(Op::kEqual, {applied(id), fresh(range)}));
      if (std::ranges::count(model_.symbols[id].domain, kBoolSort) > 0) add_atom(fresh(kBoolSort));
      for (SymbolId other = 0; range == kIntSort && other <= id; ++other)
        if (model_.symbols[other].range == kIntSort &&
            model_.symbols[other].domain.size() + model_.symbols[id].domain.size() <= kMaxParameters)
          add_atom(make_term(Op::kEqual, {applied(other), applied(id)}));
    }
    for (const Invariant& goal : model_.invariants) add_compound_atoms(goal.formula);
    for (const Transition& transition : model_.transitions) add_compound_atoms(transition.body);
  }

  // Such as le(R, round(N)), which otherwise takes two literals and another variable.
  void add_compound_atoms(const Term& formula) {
    const bool relation = formula->op == Op::kApply && model_.symbols[formula->id].range == kBoolSort;
    if ((relation || formula->op == Op::kLess) && !formula->reads_next && !formula->has_quantifier &&
        std::ranges::count_if(formula->operands, [](const Term& term) { return term->depth > 1; }) <= 1 &&
        std::ranges::all_of(formula->operands, [](const Term& term) { return term->size <= 2; }))
      add_atom(formula);
    for (const Term& operand : formula->operands) add_compound_atoms(operand);
  }

  void add_subformulas(const Term& formula, bool of_goal, bool positive = true) {
    for (const Term& operand : formula->operands)
      add_subformulas(operand, of_goal, positive != (formula->op == Op::kNot));
    if (formula->bound.empty() || formula->reads_next) return;
    const Term& body = formula->operands[0];
    if (formula->op == Op::kExists) add_exists(formula->bound, {body}, of_goal ? kQuantifiedCost : kJoinCost);
    if (formula->op == Op::kForall && !positive) add_exists(formula->bound, {negate(body)}, kQuantifiedCost);
  }

  // "Some quorum satisfied these guards", for a parameter that the state does not record.
  void add_guards(const Transition& transition) {
    for (const VariableId parameter : transition.parameters) {
      std::vector<Term> guards = conjuncts(transition.body);
      std::erase_if(guards, [&](const Term& part) { return !mentions_variable(part, parameter) || !in_cone(part); });
      const Term all = make_term(Op::kAnd, guards);
      if (all->reads_next || !all->has_quantifier) continue;
      const Term witness = fresh(sort_of(parameter));  // evaluators keep parameters bound
      add_exists({witness->id}, {substitute(all, {parameter}, {witness})}, kQuantifiedCost);
    }
  }

  // Whether an axiom promises a value of this sort that satisfies the relation, as quorum intersection does.
  bool promised(SymbolId relation, SortId sort) const {
    return any_node(make_term(Op::kAnd, model_.axioms), [&](const Node& node) {
      return node.op == Op::kExists && mentions_symbol(node.operands[0], relation) &&
             any_node(make_term(Node{node}), [&](const Node& inner) {
               return !inner.bound.empty() && !inner.operands[0]->has_quantifier && sort_of(inner.bound[0]) == sort;
             });
    });
  }

  // "All members of some quorum satisfy a" and "some member of this quorum satisfies a, but not b".
  void add_quorum_predicates(const Term& membership) {
    std::vector<VariableId> pair = free_variables(membership);
    if (pair.size() != 2 || varies(membership) || sort_of(pair[0]) == sort_of(pair[1])) return;
    if (!promised(membership->id, sort_of(pair[0]))) std::swap(pair[0], pair[1]);
    if (!promised(membership->id, sort_of(pair[0]))) return;
    const VariableId member = pair[0];
    std::vector<Term> about = atoms_;
    std::erase_if(about, [&](const Term& atom) {
      return !mentions_variable(atom, member) || atom->id == membership->id ||
             (!varies(atom) && atom->operands.size() > 1);
    });
    const auto add_quorum = [&](const std::vector<Term>& disjuncts, std::size_t cost) {
      add_exists({pair[1]}, {quantify(Op::kForall, {member}, make_term(Op::kOr, disjuncts))}, cost);
    };
    for (const Term& a : about) {
      add_quorum({negate(membership), a}, kQuantifiedCost);
      add_exists({member}, {membership, a}, kQuantifiedCost);
      add_exists({member}, {membership, negate(a)}, kQuantifiedCost);
      for (const Term& b : about) {
        if (a == b || !varies(b)) continue;
        if (varies(a)) add_exists({member}, {membership, a, negate(b)}, kQuantifiedCost);
        // An immutable relation, such as an order or "is faulty", has no preferred sign.
        if (model_.symbols[a->id].mutability == Mutability::kImmutable)
          add_exists({member}, {membership, negate(a), negate(b)}, kQuantifiedCost);
        if (!varies(a)) add_quorum({negate(membership), a, b}, kJoinCost);
      }
    }
  }

  void add_projections(const Term& atom) {
    const std::vector<VariableId> variables = free_variables(atom);
    // Later arguments usually depend on earlier ones.
    for (std::size_t i = variables.size(); i-- > 0;) add_exists({variables[i]}, {atom}, kQuantifiedCost);
    for (const VariableId variable : variables) {
      std::vector<VariableId> others = variables;
      std::erase(others, variable);
      add_exists(others, {atom}, kQuantifiedCost);
    }
  }

  // The composition of two relations that have one variable in common.
  void add_joins(const Term& a, const Term& b) {
    std::vector<VariableId> common = free_variables(a);
    std::erase_if(common, [&](VariableId variable) { return !mentions_variable(b, variable); });
    const std::size_t before = predicates_.size();
    if (common.size() == 1 && a->operands.size() <= 2 && b->operands.size() <= 2) add_exists(common, {a, b}, kJoinCost);
    if (predicates_.size() > before) predicates_.back().stratified = false;
  }

  Model& model_;
  std::vector<bool> cone_;
  std::vector<std::vector<Term>> shared_;  // variables by sort
  std::vector<Term> atoms_;                // over the shared variables
  std::vector<Predicate> predicates_;
  std::set<std::string> seen_;
  Scenario stratified_;
  bool tolerate_cycles_ = false;
  std::size_t quantified_ = 0;
};

}  // namespace

std::vector<Predicate> predicates_of(Model& model) {
  return Vocabulary(model).build();
}

Term lemma_against(const Cube& cube, const std::vector<Predicate>& predicates, Model& model) {
  std::vector<Term> variables(cube.variables.size());
  std::vector<Term> disjuncts;
  for (const Literal& literal : cube.literals) {
    std::vector<Term> arguments;
    for (const std::size_t argument : literal.arguments) {
      if (!variables[argument]) variables[argument] = new_variable(model, cube.variables[argument]);
      arguments.push_back(variables[argument]);
    }
    const Predicate& predicate = predicates[literal.predicate];
    const Term atom = substitute(predicate.formula, predicate.parameters, arguments);
    disjuncts.push_back(literal.positive ? negate(atom) : atom);
  }
  const Term clause = make_term(Op::kOr, disjuncts);
  return quantify(Op::kForall, free_variables(clause), clause);
}

}  // namespace parley::first_order
