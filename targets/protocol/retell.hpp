// Makes a replayed trace show what the current code does, rather than what its file says. `result` is the replay's.
#pragma once

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "net/world/trace.hpp"

namespace parley::targets {

// A handler that fails now, in a step that was recorded whole, ends the trace there. A recorded failure that does not
// recur is marked as such.
void end_at_failure(const VerbResult& result, world::Trace& trace);

// Rewrites the steps' texts, sends, outputs and states. The first difference from the file ends the trace and becomes
// the verdict `replay`. `is_old`: another release wrote the file.
void retell(const Experiment& experiment, world::Trace& trace, VerbResult& result, bool is_old = false);

}  // namespace parley::targets
