// Reduces the proof of a temporal property to first-order formulas that must be valid.
#pragma once

#include "checker/inductive/liveness/tableau.hpp"

namespace parley::first_order {

struct Goal {
  // A late state or step is one after everything has happened that the premises promise to happen once.
  enum class Where { kInitially, kInSteps, kInLateStates, kInLateSteps };

  std::string name;       // for certificates
  std::string complaint;  // if it fails
  Where where = Where::kInitially;
  Term formula;
  bool is_invariant = false;  // so it may not assume the invariants in the state of which it speaks
};

// All of it is about a run that meets the assumptions and breaks the property. If the goals are valid, there is none.
struct Reduction {
  Tableau tableau;
  std::vector<Term> initially = {};
  std::vector<Term> invariants = {};
  std::vector<Term> late = {};  // hold from some state on
  std::vector<Goal> goals = {};
};

Reduction reduce_to_goals(const Model& model, const Liveness& property);

}  // namespace parley::first_order
