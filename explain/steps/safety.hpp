// Explains a violated `always` property: the outputs or the states that conflict. Each adds a section and key steps.
#pragma once

#include "experiment/traces/causality.hpp"
#include "explain/execution/rerun.hpp"

namespace parley::explain {

// Adds nothing if the outputs do not violate the property.
void explain_outputs(const Rerun& rerun, std::size_t property, Explanation& explanation);

void explain_states(const world::Trace& trace, const traces::Causality& causality, const BrokenInvariant& broken,
                    Explanation& explanation);

}  // namespace parley::explain
