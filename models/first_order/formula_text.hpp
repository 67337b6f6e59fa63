// Formulas as .pyv text.
#pragma once

#include <string>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// A closed formula reads back as an equivalent one in either dialect. REQUIRES: it reads one state.
std::string to_pyv(const Model& model, const Term& formula);

}  // namespace parley::first_order
