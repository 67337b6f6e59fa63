// Turns temporal formulas into formulas over one state of an extended model.
#pragma once

#include <map>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// Each `eventually f` gets a relation, and each transition that `taken` names gets one for the next step's arguments.
// Giving these relations their true values extends any infinite run to one that meets `in_states` and `in_steps`.
class Tableau {
 public:
  struct Promise {
    Term pattern;                       // f as it was written
    std::vector<VariableId> variables;  // those that are free in f
    Term pending;                       // the relation, applied to the variables
    Term kept;                          // f over one state
    Term in_state;                      // its member of `in_states`
  };

  explicit Tableau(Model original) : model(std::move(original)) {}

  // Returns the symbol applied to the variables. Every step may change a mutable one.
  Term add_symbol(const std::string& name, const std::vector<VariableId>& variables, SortId range,
                  Mutability mutability);
  VariableId add_variable(SortId sort);
  // From now on, `term` replaces the free variable.
  void define(VariableId variable, const Term& term);
  void make_constant(VariableId variable);
  Term with_definitions(const Term& formula) const { return substitute(formula, defined_, definitions_); }

  // An instance of an earlier `eventually f` shares its relation, so pass general formulas first.
  Term lower(const Term& formula);
  // REQUIRES: the formula is lowered.
  Term in_next_state(const Term& formula) const;

  Model model;
  std::vector<Promise> promises;
  std::vector<Term> in_states;
  std::vector<Term> in_steps;

 private:
  Term pending(const Node& eventually);
  SymbolId taken(std::size_t transition);

  std::vector<VariableId> defined_;
  std::vector<Term> definitions_;
  std::map<std::size_t, SymbolId> taken_;
};

}  // namespace parley::first_order
