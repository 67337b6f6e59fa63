// What a result says of the strategies of its fault plan.
#pragma once

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "faults/acts.hpp"

namespace parley::verbs {

// Adds the member `strategies`, a line for each kind of strategy that acted, and a missed fault for each that did not.
// Returns whether any acted. Processes from `counted` on had nobody who counted for them.
bool report_acts(const Experiment& experiment, const faults::ActsByStrategy& all, VerbResult& result,
                 std::uint32_t counted = UINT32_MAX);

}  // namespace parley::verbs
