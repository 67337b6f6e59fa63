// The proposals that a Byzantine leader makes in a drill.
#pragma once

#include "checker/campaign/moves/forgery.hpp"

namespace parley::faults::campaign {

// Lets later lies use the messages in flight from and to Byzantine servers, even those that will be held.
void overhear(Execution& run);

// An altered copy that the packet's receiver answers; null if none is found.
Forger::Draft other_proposal(Execution& run, const Packet& truth);

// One that more of the listeners answer than there are Byzantine servers. After a decision, locks must keep a leader
// from winning a quorum for anything else, so such a proposal is likely to do harm. Those that rest on an older
// certificate than the true one, or on none, are tried first, because random edits seldom make them.
Forger::Draft overturning_proposal(Execution& run, const Packet& truth, const ProcessSet& listeners);

}  // namespace parley::faults::campaign
