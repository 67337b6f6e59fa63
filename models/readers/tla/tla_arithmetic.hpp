// Linear arithmetic with TLA+'s \div, which rounds down.
#pragma once

#include <string>
#include <vector>

#include "models/automata/threshold_automaton.hpp"

namespace parley {

struct TlaNumber {
  LinearExpr expr;
  bool rounded = false;  // the value is floor(expr)
};

// A comparison absorbs one rounding. Further ones, as in 2 * (N \div 3), become auxiliary parameters.
// All operations throw ArithmeticOverflow, or std::domain_error with what was expected.
class TlaArithmetic {
 public:
  explicit TlaArithmetic(std::size_t parameters) : parameters_(parameters) {}

  // `op` is one of + - * / \div %.
  TlaNumber apply(std::string_view op, const TlaNumber& left, const TlaNumber& right);
  Formula relate(const TlaNumber& left, Relation relation, const TlaNumber& right);
  LinearExpr exact(const TlaNumber& number);

  // Appends the auxiliary parameters and the assumptions that define them.
  void declare_quotients(ThresholdAutomaton& automaton) const;

 private:
  TlaNumber sum(const TlaNumber& left, const TlaNumber& right);
  TlaNumber product(const TlaNumber& number, const LinearExpr& factor);
  LinearExpr quotient_symbol(std::size_t position) const;

  std::size_t parameters_;
  std::vector<LinearExpr> quotients_;  // each auxiliary parameter is the floor of one of these
};

}  // namespace parley
