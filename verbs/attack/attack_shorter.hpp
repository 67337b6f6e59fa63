// Leaving out events cannot turn a detour into a direct way, such as a bug in view 5 into the same bug in view 1. A few
// more campaigns with short runs can.
#pragma once

#include "verbs/attack/attack_summary.hpp"

namespace parley::verbs {

// Estimated from counts, so that the same seed gives the same trace.
double effort_of_shrinking(const faults::Finding& finding, const ProtocolTable& table);

// Replaces a long finding by a shorter one of the same property. `effort` is what the first one took.
void seek_shorter(const RunCampaign& run_campaign, const Experiment& experiment, const ErasedConfig& config,
                  double effort, faults::Finding& finding);

}  // namespace parley::verbs
