// Runs beside the present one, which answer a question about it. They check no safety and leave no trace.
#pragma once

#include "checker/campaign/monitors/healing.hpp"
#include "checker/campaign/monitors/settling.hpp"

namespace parley::faults::campaign {

// Calls `work` with a copy of `run`. Returns false if a handler failed. REQUIRES: the world can be copied.
bool with_side_run(const Execution& run, FunctionRef<void(Execution&)> work);

// Those of `stalled` that stay unfulfilled if the healthy phase goes on for Odds::OfRun::confirming_steps. An expensive
// step counts as several.
PropertySet still_stalled(const Execution& run, const Healing& healing, PropertySet stalled);

// The same for properties that have yet to settle.
PropertySet still_flapping(const Execution& run, const Healing& healing, PropertySet relapsed, Settling settling);

// The same while `client` waits. None if it is answered, unless that takes the end of the others' workload, which
// stands for an endless one.
PropertySet still_starved(const Execution& run, const Healing& healing, PropertySet stalled, ProcessId client);

}  // namespace parley::faults::campaign
