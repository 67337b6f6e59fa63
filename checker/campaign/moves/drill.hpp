// A drill is a run with one planned disaster in an otherwise good network. Recovery code is reached only when several
// faults come in the right order and nothing else goes wrong, which independent moves seldom manage.
//
// - A lost decision: the first server to decide is cut off at that step. The others must decide without it, perhaps
//   after further leaders have failed. Before that, a Byzantine leader may deceive one server, and then keep up that
//   version: from the decision on, it says whatever that server says. Or earlier attempts are abandoned halfway, and
//   what they left behind returns after the decision, by itself or in the proposal of a Byzantine leader.
// - A bare quorum: after some abandoned attempts, the faulty servers stop or fall silent.
// - A blackout: the Byzantine servers fall silent, and then all others restart at once.
// - A laggard, and a close call (laggard.hpp).
#pragma once

#include "checker/campaign/model/execution.hpp"
#include "checker/campaign/model/instance.hpp"

namespace parley::faults::campaign {

// Whether the fault model has timeouts, and lets messages be held back for any time.
bool suits_drills(const SwarmSpace& space);

// Of a campaign's effort. Where steps are fast and nobody lies, sampling makes enough runs to need no plan.
double share_of_drills(const CampaignInstance& instance);

// Draws whether a new run is a drill. If so, it begins the run and plays its whole faulty phase.
bool try_drill(Execution& run);

}  // namespace parley::faults::campaign
