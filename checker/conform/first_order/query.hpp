// Formulas compiled to nested loops over the true entries of relations, as a database would join them.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "models/first_order/model.hpp"

namespace parley::conform {

using first_order::SortId;
using first_order::SymbolId;
using first_order::Term;
using first_order::Value;
using first_order::VariableId;

struct Plan;

// A term whose variables all have values.
struct BoundTerm {
  first_order::Op op = first_order::Op::kBoolean;
  Value value = 0;
  std::size_t id = 0;  // a variable's slot, or a symbol
  std::vector<BoundTerm> operands = {};
  std::shared_ptr<const Plan> search = {};  // of a quantifier: finds a witness or a counterexample
};

// Finds the assignments that satisfy a conjunction.
struct Plan {
  enum class Kind : std::uint8_t {
    kYield,      // `slots` hold a solution
    kBranch,     // each of `next`
    kTest,       // continues if terms[0] is `wanted`
    kBind,       // slots[0] := terms[0]
    kScan,       // `slots` := the other columns of each entry of symbol `id` that begins with `terms` in `index`
    kEnumerate,  // slots[0] := each element of sort `id`
  };

  Kind kind = Kind::kBranch;
  bool wanted = true;
  std::size_t id = 0;
  std::size_t index = 0;
  std::vector<BoundTerm> terms = {};
  std::vector<std::size_t> slots = {};
  std::vector<Plan> next = {};
};

using ColumnOrder = std::vector<std::size_t>;

// What all queries of a model need from a structure.
struct Schema {
  std::vector<bool> is_order;                     // by symbol: computed, not stored
  std::vector<std::vector<ColumnOrder>> indexes;  // by symbol; the first is the declared order
  std::size_t slots = 0;
};

struct Literal {
  Term formula;
  bool wanted = true;
};

// Throws std::invalid_argument for a formula that it cannot execute.
class Planner {
 public:
  using Slots = std::map<VariableId, std::size_t>;

  Planner(const first_order::Model& model, Schema& schema) : model_(model), schema_(schema) {}

  std::size_t bind(VariableId variable, Slots& slots) { return slots[variable] = schema_.slots++; }
  // REQUIRES: its free variables have slots.
  BoundTerm compile(const Term& term, const Slots& slots);
  // Yields the values of `outputs` under which all literals can hold, perhaps repeatedly.
  Plan plan(const std::vector<Literal>& literals, Slots slots, const std::vector<VariableId>& outputs);

 private:
  struct Goal;

  Plan solve(Goal goal);
  bool try_bind(Goal& goal, Plan& step);
  bool try_scan(Goal& goal, Plan& step);
  bool try_branch(const Goal& goal, Plan& step);
  Plan enumerate(VariableId variable, Goal& goal);
  int scan_score(const Literal& literal, const Slots& slots) const;

  const first_order::Model& model_;
  Schema& schema_;
  std::size_t steps_ = 0;
};

}  // namespace parley::conform
