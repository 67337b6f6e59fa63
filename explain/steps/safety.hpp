// This folder writes the sections of an explanation: the faults (faults.hpp), who waits for what (waiting.hpp) and what
// repeats (cycle.hpp). This header explains a violated `always` property by the outputs or the states that conflict.
// Each function adds a section and key steps.
#pragma once

#include "experiment/traces/causality.hpp"
#include "explain/execution/rerun.hpp"

namespace parley::explain {

// Adds nothing if the outputs do not violate the property.
void explain_outputs(const Rerun& rerun, std::size_t property, Explanation& explanation);

void explain_states(const world::Trace& trace, const traces::Causality& causality, const BrokenInvariant& broken,
                    Explanation& explanation);

}  // namespace parley::explain
