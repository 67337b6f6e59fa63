// Drills (drill.hpp) for a kit's nodes, in which timeouts overtake a server's decision. Each plays the whole faulty
// phase. REQUIRES: suits_drills, and all processes have started.
#pragma once

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

// For the code with which a library catches up. One server misses a decision. Through the next timeouts it hears only
// what the others send when they time out, so it joins their elections or view changes and learns of no result. It
// then restarts with a durable state that is ahead in one respect and behind in another, and returns while the timeouts
// go on. REQUIRES: a restart is allowed.
void restart_a_laggard(Execution& run);

// A close call, for the code that hands a decision from thread to thread. In the step in which a server would decide,
// a thread is held so that it does not; failing that, the message is. They go on after the next timeouts.
void time_out_while_deciding(Execution& run);

}  // namespace parley::faults::campaign
