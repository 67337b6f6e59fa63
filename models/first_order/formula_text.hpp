// Formulas as .pyv text.
#pragma once

#include <string>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// Reads back as an equivalent formula in either dialect. REQUIRES: the formula is closed and reads one state.
std::string to_pyv(const Model& model, const Term& formula);

}  // namespace parley::first_order
