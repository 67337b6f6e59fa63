// A drill (drill.hpp) for the code with which a library catches up. One server misses a decision. Through the next
// timeouts it hears only what the others send when they time out, so it joins their elections or view changes and
// learns of no result. It then restarts with a durable state that is ahead in one respect and behind in another, and
// returns while the timeouts go on.
#pragma once

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

// Plays the whole faulty phase. REQUIRES: suits_drills, all processes have started, and a restart is allowed.
void restart_a_laggard(Execution& run);

}  // namespace parley::faults::campaign
