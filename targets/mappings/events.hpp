// A run as events with structured values (docs/export.md): a header of the kind "run", and then one for each step.
#pragma once

#include "checker/campaign/search/route.hpp"
#include "experiment/experiment.hpp"
#include "net/world/trace.hpp"
#include "targets/mappings/value.hpp"

namespace parley::mappings {

using EventSink = FunctionRef<void(const Value&)>;

// Re-executes the trace, up to a failing handler. Throws InputError if the code no longer does what it records.
void for_each_event(const Experiment& experiment, const world::Trace& trace, EventSink sink);

// REQUIRES: every handler of the run returns.
void for_each_event(const Experiment& experiment, const ErasedConfig& config, const faults::campaign::RecordedRun& run,
                    EventSink sink);

}  // namespace parley::mappings
