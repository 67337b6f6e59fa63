// A Byzantine process sends message after message for as long as the receiver stores them. Only a protocol with an
// invariant bounded_memory gets this move, since no other property could tell.
#pragma once

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

// REQUIRES: the fault model lets Byzantine processes craft messages.
void maybe_flood(Execution& run);

}  // namespace parley::faults::campaign
