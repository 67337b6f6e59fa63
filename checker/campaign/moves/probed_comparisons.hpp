// Finds what a compiled handler compares with the parts of a message.
//
// The probe reports every comparison of integers, also those within containers, whose operands may depend on earlier
// runs or other threads. So each part of the message is changed a little, and only comparisons that follow it count.
#pragma once

#include "checker/campaign/moves/forgery.hpp"
#include "faults/comparisons.hpp"

namespace parley::faults::campaign {

// REQUIRES: the campaign has a compiled probe.
std::vector<Comparison> probed_comparisons(Execution& run, const Forger& forger, const Erased::Message& message);

}  // namespace parley::faults::campaign
