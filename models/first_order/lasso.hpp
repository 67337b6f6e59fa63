// Evaluates temporal formulas on runs that end in a loop, without a solver.
#pragma once

#include "models/first_order/run.hpp"

namespace parley::first_order {

// Whether the run is a lasso of the model, from an initial state, on which the closed formula holds. Safe on any run.
bool is_lasso_of(const Model& model, const Term& formula, const Run& run);

}  // namespace parley::first_order
