// What the monitors of routed payments forgive. A pass must name it, since a node may have lost money.
#pragma once

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"

namespace parley::verbs {

// A simulation has counted what was forgiven. For any other result, the limits say what the parameters allow.
VerbResult with_channel_limits(const Experiment& experiment, VerbResult result);

}  // namespace parley::verbs
