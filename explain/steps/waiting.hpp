// Explains a violated `eventually` property: which processes wait, and for what.
#pragma once

#include "explain/execution/rerun.hpp"

namespace parley::explain {

// The steps that a stalled run repeats. None if it has come to rest, however alike its last steps are.
std::optional<traces::Cycle> cycle_of_stall(const world::Trace& trace, const Rerun& rerun);

// Adds sections and key steps. REQUIRES: the rerun is complete, and the explanation has its cycle if there is one.
void explain_waiting(const world::Trace& trace, const Rerun& rerun, std::size_t property, Explanation& explanation);

}  // namespace parley::explain
