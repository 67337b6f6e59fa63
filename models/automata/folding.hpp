// Builders of formulas and sums that fold constants and stay near-linear in the number of operands.
#pragma once

#include <vector>

#include "models/automata/formula.hpp"

namespace parley {

Formula fold_and(std::vector<Formula> operands);
Formula fold_or(std::vector<Formula> operands);
Formula fold_not(Formula operand);
Formula fold_implies(Formula premise, Formula conclusion);
// Throws ArithmeticOverflow.
LinearExpr fold_sum(std::vector<LinearExpr> addends);

}  // namespace parley
