// Skolemises formulas into universal clauses over quantifier-free disjuncts.
#pragma once

#include <unordered_map>
#include <vector>
#include <z3++.h>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// A Z3 term in a form that is quick to evaluate. Operands and variables are indexes of other gates.
struct Gate {
  z3::expr term;
  Op op = Op::kBoolean;
  std::size_t id = 0;  // the function, the truth value, or the sort of a variable
  std::vector<std::size_t> operands = {};
  std::vector<std::size_t> variables = {};  // free
  std::vector<std::size_t> nesting = {};    // by free variable: how many functions lie above it
  bool quantified = false;
};

struct Function {
  z3::func_decl declaration;
  std::vector<SortId> domain;
  SortId range = kBoolSort;
};

struct Clause {
  std::size_t origin = 0;
  std::size_t body = 0;
  std::vector<std::size_t> order = {};               // positions in the body's variables, in the order of binding
  std::vector<std::vector<std::size_t>> ready = {};  // by number of bound variables: disjuncts that then have a value
};

// The clauses are satisfiable exactly if the added formulas are.
class Clauses {
 public:
  explicit Clauses(const std::vector<z3::sort>& sorts) : sorts_(sorts) {}

  void add(const z3::expr& formula, std::size_t origin);
  // False after arithmetic, a quantifier inside a term, or too many clauses; the clauses then mean nothing.
  bool supported() const { return supported_; }

  std::size_t compile(const z3::expr& term);
  z3::expr fresh_variable(const z3::sort& sort);

  const std::vector<z3::sort>& sorts() const { return sorts_; }
  const std::vector<Clause>& all() const { return clauses_; }
  const std::vector<Gate>& gates() const { return gates_; }
  const std::vector<Function>& functions() const { return functions_; }

 private:
  using Disjuncts = std::vector<z3::expr>;

  SortId sort_id(const z3::sort& sort);
  std::size_t function_id(const z3::func_decl& declaration);
  void classify(Gate& gate);
  z3::expr fresh_function_of(const z3::expr& formula, const z3::sort& range);
  void flatten(const z3::expr& formula, bool positive, Disjuncts& disjuncts);
  void add_disjunction(Disjuncts plain, const z3::expr& formula);
  void split(const Disjuncts& plain, const z3::expr& formula, bool positive);
  void emit(const Disjuncts& disjuncts);

  const std::vector<z3::sort>& sorts_;
  std::vector<Gate> gates_;
  std::vector<Function> functions_;
  std::vector<Clause> clauses_;
  std::unordered_map<unsigned, std::size_t> known_;  // gates and functions by Z3's id
  std::size_t origin_ = 0;
  std::size_t names_ = 0;
  bool supported_ = true;
};

}  // namespace parley::first_order
