// Bounded model checking of temporal formulas in small universes.
#pragma once

#include "checker/inductive/solver.hpp"

namespace parley::first_order {

// A lasso of at most `depth` steps on which the formula holds for some values of `parameters`. The evaluator has
// confirmed it. `hint`, unless empty, is a universe to try beside the uniform ones.
std::optional<Run> find_lasso(const Model& model, const std::vector<VariableId>& parameters, const Term& formula,
                              std::size_t depth, const Universe& hint, const Resources& resources);

}  // namespace parley::first_order
