// Runs beside the present one, which answer a question about it. They check no safety and leave no trace.
#pragma once

#include "checker/campaign/monitors/counters.hpp"
#include "checker/campaign/monitors/healing.hpp"

namespace parley::faults::campaign {

// Calls `work` with a copy of `run`. Returns false if a handler failed. REQUIRES: the world can be copied.
bool with_side_run(const Execution& run, FunctionRef<void(Execution&)> work);

inline constexpr std::uint32_t kConfirmingSteps = 1'000'000;

// Two CPU seconds per kConfirmingSteps from now, since states and messages may grow with every epoch.
Cutoff confirming_time(const Execution& run);

// Those of `stalled` that stay unfulfilled if the healthy phase goes on for Odds::OfRun::confirming_steps, or for
// confirming_time(). `counters` reads that run.
PropertySet still_stalled(const Execution& run, const Healing& healing, PropertySet stalled, Counters& counters);

// Those of `stalled` that await no deadline of one of `counters` (deadlines.hpp).
PropertySet stalled_past_deadlines(const Execution& run, const Healing& healing, PropertySet stalled,
                                   const Counters& counters);

// The same while `client` waits. None if it is answered, unless that takes the end of the others' workload, which
// stands for an endless one.
PropertySet still_starved(const Execution& run, const Healing& healing, PropertySet stalled, ProcessId client);

// Whether all of `stalled` are fulfilled if draws favour both ends of their ranges. No number of plain steps rules
// out a chance of one in a billion.
bool progresses_with_luck(const Execution& run, const Healing& healing, PropertySet stalled);

}  // namespace parley::faults::campaign
