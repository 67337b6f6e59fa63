// Turns expressions into terms: resolves names, infers sorts, expands definitions and `let`.
#pragma once

#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "models/first_order/parser.hpp"

namespace parley::first_order {

// Every member throws InputError with line and column.
class Resolver {
 public:
  // Adds the declared sorts and symbols to the model; later calls add variables.
  Resolver(const std::vector<Declaration>& declarations, Model& model, bool substitutes_arguments = true);

  // The body of a declaration. Its parameters stay free and are returned in `parameters`.
  Term body(const Declaration& declaration, std::vector<VariableId>& parameters);
  // A closed expression over one state.
  Term closed(const Expression& expression, SortId sort);
  SymbolId symbol(const Token& name) const;
  // The file marks the previous state with old(), and an unmarked symbol in a transition means the next state.
  bool old_dialect() const { return old_dialect_; }
  // Whether the last body reads the symbol's next value other than through a substituted argument.
  bool names_next(SymbolId id) const { return named_next_.contains(id); }
  // Adds a warning to the model, unless it has one with this text.
  void warn(const Token& at, const std::string& text);

  // These are in temporal_resolver.cpp. REQUIRES: the model has its transitions.
  // What `assume`, `finite` or `wellfounded` says of all runs; the last two also change the model.
  NamedFormula assumption(const Declaration& declaration);
  Liveness liveness(const Declaration& declaration);

 private:
  // A union-find cell. The first cells are the sorts themselves; then comes one per variable.
  using Cell = std::size_t;
  struct Typed {
    Term term;
    Cell sort = kBoolSort;
  };
  struct Scope;
  struct Local {
    std::string_view name;
    Typed value;
    const Expression* argument = nullptr;  // of a definition's parameter that is substituted
    Scope* caller = nullptr;
  };
  struct Scope {
    std::size_t states = 1;  // how many may be read
    std::size_t first = 0;   // the state that the caller passes as the first
    std::size_t offset = 0;  // of the state being read, from the first
    std::vector<Local> locals = {};
    std::vector<Local> implicit = {};
  };

  void declare(const Declaration& declaration);
  SortId sort_named(const Token& name) const;
  Cell root(Cell cell);
  void unify(const Token& at, Cell expected, Cell found);
  Typed fresh(const Binder& binder);
  std::vector<VariableId> bind(const std::vector<Binder>& binders, Scope& scope);
  void assign_sorts();
  Scope scope_of(const Declaration& declaration, std::size_t first) const;
  Term close(const Expression& expression, Scope& scope, SortId sort = kBoolSort);
  Term expect(const Expression& expression, Scope& scope, Cell sort);
  Typed resolve(const Expression& expression, Scope& scope);
  Typed dispatch(const Expression& expression, Scope& scope);
  Typed binding(const Expression& expression, Scope& scope);
  Typed other_state(const Expression& expression, Scope& scope);
  Typed equality(const Expression& expression, Scope& scope);
  Typed operation(const Expression& expression, Scope& scope);
  Typed named(const Expression& expression, Scope& scope);
  Typed argument_in_next_state(const Local& parameter);
  Typed apply(SymbolId id, const Expression& expression, Scope& scope);
  Term expand(const Declaration& definition, const Expression& call, Scope& scope);

  struct Action {
    Term enabled;  // null unless it was asked for
    Term taken;
  };
  Action action(const Expression& call, Scope& scope, bool needs_guard);
  Term temporal(const Expression& expression, Scope& scope);
  Term temporal_formula(const Expression& expression, Scope scope);
  Term well_founded(const Token& name);
  Order order(const Expression& name, Scope& scope, Cell sort);
  Rank rank(const Expression& expression, Scope& scope);
  Helpful helpful(const Declaration& declaration, Scope scope);
  void add_proof(const Declaration& declaration, Scope scope, Liveness& property);

  Model& model_;
  bool substitutes_arguments_;
  std::set<SymbolId> named_next_;
  std::set<std::string> warned_;
  std::map<std::string_view, std::size_t> sorts_{{"bool", kBoolSort}, {"int", kIntSort}};
  std::map<std::string_view, std::size_t> symbols_;
  std::map<std::string_view, std::vector<const Declaration*>> definitions_{{"safety", {}}};  // and named formulas
  std::vector<const Declaration*> expanding_;
  std::vector<Cell> parents_;
  std::vector<Token> unsorted_;  // the newest variables, until assign_sorts
  std::size_t depth_ = 0;
  std::size_t resolved_ = 0;
  bool old_dialect_ = false;
};

}  // namespace parley::first_order
