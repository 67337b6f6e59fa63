// Counterexamples of `verify` as schedules of the protocol that the model belongs to.
#pragma once

#include <optional>

#include "checker/concretize/concretize.hpp"

namespace parley::verbs {

// Nothing when no protocol is mapped to a model of this name. A schedule that was not found says why.
std::optional<concretize::Schedule> find_schedule(const concretize::ModelRun& run, const concretize::Limits& limits);

// Loads the protocol that find_schedule() would use, which a checkout may first have to build.
void load_mapped_protocol(const ThresholdAutomaton& automaton);

}  // namespace parley::verbs
