// Runs that differ a little from a counterexample. Some still fail and some pass, and what tells them apart is
// suspect. They need not respect the fault model, so none of them is ever reported as a finding.
#pragma once

#include <vector>

#include "explain/code/conditions.hpp"
#include "explain/code/line_counter.hpp"
#include "explain/code/script.hpp"

namespace parley::explain {

// Empty for a crash, and for a step of a Byzantine process.
struct ObservedStep {
  SiteIds sites;
  std::vector<ConditionId> conditions;
};

struct ObservedRun {
  std::vector<ObservedStep> steps;  // up to the violation
  bool fails = false;
  PropertySet broken_invariants;
};

// A run fails if it breaks one of `always`, or leaves one of `eventually` unfulfilled.
struct Symptom {
  PropertySet always;
  PropertySet eventually;
};

// About how many steps cost as much as one whose lines and conditions are observed.
inline constexpr std::size_t kUnobservedSpeedup = 8;

// Gives `take` the script's own run and then its neighbours, of about `budget` steps in all. The script must use the
// handlers of `counter`.
void observe_neighbours(const Script& script, Symptom symptom, std::size_t budget, LineCounter& counter,
                        Conditions& conditions, FunctionRef<void(const ObservedRun&)> take);

}  // namespace parley::explain
