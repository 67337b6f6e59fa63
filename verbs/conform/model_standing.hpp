// Whether the model that a run conforms to is proved. Conformance to an unproved model assures nothing.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "checker/conform/first_order/executable_model.hpp"
#include "checker/smt/deadline.hpp"
#include "experiment/result.hpp"
#include "models/automata/threshold_automaton.hpp"

namespace parley::verbs {

struct ModelStanding {
  std::string file;
  std::vector<std::string> gaps = {};  // such as "agreement is violated"; empty: all safety properties are proved
};

inline constexpr const char* kNoSafetyProperty = "it has no safety property";
std::string proof_gap(const std::string& property, Verdict verdict, const std::string& reason);
// Half of what is left of --timeout; without one, 30 s from now.
parley::Deadline standing_deadline();

// Both verify the safety properties until then. The first has runs checked against the unproved ones.
ModelStanding prove_or_watch(conform::ExecutableModel& compiled, unsigned threads, const std::atomic<bool>& stop);
ModelStanding prove_safety(const ThresholdAutomaton& automaton, unsigned threads, const std::atomic<bool>& stop);

// Adds the metric `model_proved`, and the standing to the note of a `conformance` that holds.
VerbResult with_standing(VerbResult result, const ModelStanding& standing);

}  // namespace parley::verbs
