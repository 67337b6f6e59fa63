// Whether a query lies in the decidable fragment: no cycle in the graph of sorts whose edges are functions and
// forall-exists nestings.
#pragma once

#include <string>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// Why the scenario lies outside the fragment, such as "sort cycle node -> quorum -> node"; empty if it lies inside.
std::string outside_fragment(const Model& model, const Scenario& scenario);

}  // namespace parley::first_order
