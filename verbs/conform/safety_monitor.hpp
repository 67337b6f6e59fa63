// The protocol's own safety properties on a recorded run. A mapping shows the model only part of a run, and a model may
// state fewer properties than the protocol, so a run can conform to a proved model and still be unsafe.
#pragma once

#include <vector>

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "net/world/trace.hpp"

namespace parley::verbs {

// Replays the trace. Gives a verdict for each safety property of `experiment` that it violates, or one `unknown` if the
// code departs from the trace, so that the monitor cannot see all of it. Empty for a safe run.
std::vector<PropertyVerdict> safety_findings(const Experiment& experiment, const world::Trace& trace);

// Adds them to a result whose first verdict is `conformance`. That no longer holds if there are any.
VerbResult with_safety_findings(VerbResult result, const Experiment& experiment, const world::Trace& trace);

}  // namespace parley::verbs
