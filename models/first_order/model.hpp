// A first-order transition system and its claims, with names resolved, sorts checked and definitions expanded.
// reader.hpp makes one from .pyv text, through lexer.hpp, parser.hpp and resolver.hpp. The folder also runs a model
// without a solver: evaluator.hpp checks steps on finite states (run.hpp), and simulator.hpp makes random runs.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "models/first_order/liveness.hpp"

namespace parley::first_order {

inline constexpr SortId kBoolSort = 0;
inline constexpr SortId kIntSort = 1;
inline constexpr SortId kFirstDeclaredSort = 2;

enum class Mutability { kImmutable, kMutable, kDerived };

// A relation, function or constant. No argument is an integer, so its table over a finite universe is finite.
struct Symbol {
  std::string name;
  std::vector<SortId> domain;
  SortId range = kBoolSort;
  Mutability mutability = Mutability::kMutable;
};

struct Variable {
  std::string name;
  SortId sort = kBoolSort;
};

struct Transition {
  std::string name;
  std::vector<VariableId> parameters = {};
  std::vector<bool> modifies = {};  // by symbol; includes the derived relations that can change
  Term body = {};
};

struct Invariant {
  std::string name;
  Term formula;
  bool safety = false;
};

struct Call {
  std::size_t transition = 0;
  std::vector<Term> arguments = {};  // read in the state before; a null or missing one is arbitrary
};

struct Fact {
  Term formula;
  std::size_t state = 0;
};

// Describes runs of a fixed length. Axioms and the constraints of derived relations hold in every state.
struct Scenario {
  bool from_initial = false;
  std::vector<std::vector<Call>> steps = {};  // the alternatives of each step
  std::vector<Fact> facts = {};
};

// A trace declaration, or a theorem: the claim that its negation is unsatisfiable.
struct Claim {
  std::string name;
  Scenario scenario;
  bool satisfiable = false;
};

struct Model {
  std::vector<std::string> sorts = {"bool", "int"};
  std::vector<Symbol> symbols;
  std::vector<Variable> variables;  // each binder has its own
  std::vector<Term> axioms;
  std::vector<Term> derived;  // the constraints of derived relations, in the order of their symbols
  std::vector<Term> initial;
  std::vector<Transition> transitions;  // the declared ones, then stutter() and havoc()
  std::vector<Invariant> invariants;
  std::vector<Claim> claims;
  std::vector<std::string> unchecked;  // names of `fbii` proofs
  std::vector<std::string> warnings;   // "line 3, column 7: ..."
  std::vector<Liveness> liveness;
  std::set<SortId> finite = {kBoolSort};  // as only `liveness` assumes
  std::set<SymbolId> well_founded;        // likewise: strict orders without an infinite descent
  // Each `weak` and `strong`, as a subformula of `liveness` and the value that it then has, with the step that it asks
  // for.
  std::map<std::pair<Term, bool>, Term> fairness;

  std::size_t declared_transitions() const { return transitions.size() - 2; }
  // Changes nothing; one alternative of `any transition`.
  std::size_t stutter() const { return transitions.size() - 2; }
  // Changes anything mutable. Relates the states of a two-state theorem and is no step of the system.
  std::size_t havoc() const { return transitions.size() - 1; }

  // Whether the term has one value throughout a run.
  bool is_rigid(const Term& term) const {
    return !any_node(term, [&](const Node& node) {
      return node.op == Op::kTaken || (node.op == Op::kApply && symbols[node.id].mutability != Mutability::kImmutable);
    });
  }

  // A step that takes any declared transition, or none.
  std::vector<Call> any_step() const {
    std::vector<Call> calls;
    for (std::size_t transition = 0; transition <= stutter(); ++transition) calls.push_back({transition});
    return calls;
  }
};

}  // namespace parley::first_order
