// Finds the parts of a transition that compute next values from the current state.
#pragma once

#include <vector>

#include "models/first_order/model.hpp"

namespace parley::first_order {

// The transition implies: for all bound arguments, condition -> target = value. Only the target's symbol is read in
// the next state.
struct Assignment {
  Term target;
  std::vector<bool> binds;  // by argument of the target: it is the first occurrence of a universal variable
  Term condition;
  Term value;
};

std::vector<Assignment> assignments_of(const Transition& transition);

}  // namespace parley::first_order
