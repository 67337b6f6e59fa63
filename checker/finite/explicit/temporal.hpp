// Temporal formulas over the steps of a run, with negation only at the atoms.
//
// Negations are pushed inwards, quantifiers over constant sets are unrolled, and WF and SF are spelt out with [] and
// <>. What has no temporal operator becomes an atom. Equal formulas get one number, so a tableau can keep sets of them.
#pragma once

#include <boost/dynamic_bitset.hpp>

#include "checker/finite/symbolic/interpreter.hpp"
#include "support/function_ref.hpp"

namespace parley::finite {

using Label = boost::dynamic_bitset<>;  // of a step: the atoms that are true

class Formulas {
 public:
  using Id = std::uint32_t;
  enum class Type : std::uint8_t { kAtom, kNegatedAtom, kAnd, kOr, kAlways, kEventually };

  struct Formula {
    Type type = Type::kAnd;
    std::vector<Id> parts;  // or the number of an atom
    bool is_temporal = false;
  };
  // A state predicate, which is about the step's first state, or an action.
  struct Atom {
    Expr formula = nullptr;
    Expr action = nullptr;  // if the formula is ENABLED <<action>>_v; then the next atom is that step
    Expr changes = nullptr;
  };

  Formulas(Spec& spec, Budget& budget) : spec_(spec), budget_(budget) {}

  // That the expression has the value `goal`. Throws InputError for what is no formula of this kind.
  Id add(Expr expr, bool goal);
  Id make(Type type, std::vector<Id> parts);
  const Formula& operator[](Id id) const { return formulas_[id]; }
  const std::vector<Atom>& atoms() const { return atoms_; }

  // Whether its constant atoms make it false, whatever the others and the parts under [] and <> are.
  bool is_contradiction(Id id) const;
  // REQUIRES: it is not temporal.
  bool holds(Id id, const Label& label) const;
  // By the Interpreter and the definitions of [] and <>, on the run that goes on after its end as it does after `loop`.
  bool holds(Id id, const std::vector<Step>& run, std::size_t loop) const;

  // For finite runs, by progression: what the formula still demands after one step, whose atoms `is_true` gives. A part
  // under <> counts as true, since a later step may yet meet it.
  Id rest(Id id, FunctionRef<bool(std::size_t atom)> is_true);
  // The atoms that rest() may ask for.
  void add_safety_atoms(Id id, std::set<std::size_t>& all) const;
  Id constant(bool truth) { return make(truth ? Type::kAnd : Type::kOr, {}); }

 private:
  Id convert(Expr expr, bool goal);
  Id quantifier(Expr expr, bool goal);
  Id fairness(Expr expr, bool goal);
  Id atom(Expr expr, bool goal);
  Expr closed(Expr expr);
  std::vector<bool> truths(Id id, const std::vector<Label>& labels, std::size_t loop) const;

  Spec& spec_;
  Budget& budget_;
  std::vector<Formula> formulas_;
  std::vector<Atom> atoms_;
  std::map<std::pair<Type, std::vector<Id>>, Id> known_;
  std::map<std::pair<Expr, std::vector<Value>>, Id> known_atoms_;
  std::map<Symbol, Value> bound_;
};

}  // namespace parley::finite
