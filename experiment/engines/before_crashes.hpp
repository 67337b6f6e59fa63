// A monitor ignores a process that crashes and keeps nothing. But up to its crash, the run is also one in which it
// never crashes, and a safety property that fails there has failed for good.
#pragma once

#include "experiment/modules/protocol_entry.hpp"
#include "support/function_ref.hpp"

namespace parley::cli {

// Adds what a real run violates before each such crash. `replay` must not call this again.
void judge_before_crashes(const Experiment& experiment, const world::Trace& trace,
                          VerbResult (*replay)(const Experiment&, const world::Trace&), VerbResult& result);

// The same for simulated runs, which are made again up to each such crash: to the `max_ticks` that `simulate` gets.
void simulate_before_crashes(const Experiment& experiment, FunctionRef<VerbResult(const Experiment&)> simulate,
                             VerbResult& result);

}  // namespace parley::cli
