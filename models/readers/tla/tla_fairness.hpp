// Stuttering and fairness of TLA+ in terms of the maximal runs of a threshold automaton.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "models/readers/tla/tla_actions.hpp"

namespace parley {

// WF_vars(A) or SF_vars(A), alone or under \A p \in Processes.
struct TlaFairness {
  Token place;
  bool per_process = false;
  std::vector<Rule> rules;  // of A
};

// The rules restricted to steps that change a variable: <<A>>_vars.
std::vector<Rule> without_stuttering(std::vector<Rule> rules);

// Equal for two lists that differ only in order, names and stuttering steps.
std::set<std::string> step_keys(const std::vector<Rule>& rules);

// Every violation shows in a finite prefix, as far as the syntax tells. Neither stuttering nor the fairness of
// subactions of Next affects such a formula: every finite prefix extends to a fair behavior.
bool is_safety(const Formula& formula, bool negated = false);

// The condition as a temporal formula over configurations. Throws InputError where it has no such form.
Formula fairness_premise(const TlaMeaning& meaning, const TlaFairness& fairness);

}  // namespace parley
