// The one judge of a real run: of `up`, `load` and `gateway`, here and on hosts.
//
// The nodes' merged trace is replayed in the reference interpreter. So a real run is checked against the same
// properties as a simulated one, and is shown to be deterministic along the way. A trace is optional and has a limit,
// so the judge also reads what every node counts: the entries that it applied, what its strategies did, and a handler
// that failed.
#pragma once

#include <optional>
#include <string>

#include "deploy/cluster/life_cycle.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::deploy {

// Verdicts, scope and missed faults; and the figures, unless the run has a load. Without `merged`, no trace is checked.
// Throws EnvironmentError after a failure that left no trace.
VerbResult judge_run(const Experiment& experiment, const ProtocolEntry& entry, const FinishedRun& run,
                     std::optional<tcp::MergedTrace> merged, const std::string& trace_name = "up.trace.jsonl");

// Notes for the faults that lie outside a measurement, which lasted so long from so many seconds after tick 0.
void note_unmeasured_faults(const Experiment& experiment, const FinishedRun& run, double from, double seconds,
                            VerbResult& result);

}  // namespace parley::deploy
