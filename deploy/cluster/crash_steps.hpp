// A killed node cannot record its death: its trace has the crash only at its restart, or not at all. Until then a
// replay would count the dead process as up, and compare its last state with those of the living.
#pragma once

#include <vector>

#include "deploy/cluster/life_cycle.hpp"
#include "net/world/trace.hpp"

namespace parley::cli {

// Moves or adds the crash steps of a merged trace to the times of the launcher's `faults`. A crash whose time is not
// among them, or is too early, comes right after the last step of its process.
void place_crashes(const std::vector<TimedEvent>& faults, world::Trace& trace);

}  // namespace parley::cli
