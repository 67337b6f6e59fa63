// What a TLA+ module asks to check: its theorems, the entries of its configuration, or its unused definitions.
#pragma once

#include "models/readers/tla/tla_behavior.hpp"
#include "models/readers/tla/tla_config.hpp"

namespace parley {

// Adds the specifications to the automaton of `behavior`, and adds or removes self-loops so that its maximal runs
// stutter where the module's behaviors may. Throws InputError.
void read_tla_properties(TlaMeaning& meaning, const TlaModule& module, const TlaConfig& config,
                         const TlaBehavior& behavior, ThresholdAutomaton& automaton);

}  // namespace parley
