// Conformance of one trace, for the verbs `conform` and `tour`.
#pragma once

#include <atomic>
#include <string>

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "models/automata/threshold_automaton.hpp"
#include "net/world/trace.hpp"
#include "verbs/command/command.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// Throws InputError, at the line, when the trace speaks of another protocol than its experiment, or of processes that
// its instance has not.
void check_processes(const world::Trace& trace, const Experiment& experiment, const ProtocolEntry& entry);

// Throws InputError when the trace's protocol has no map, or the map does not fit `model`. Undecided once `stop` is
// set.
VerbResult conform_trace(const world::Trace& trace, const std::string& file, const ThresholdAutomaton& model,
                         const std::atomic<bool>& stop);

// The same for the first-order model that the command names, or else the protocol's own.
VerbResult conform_first_order(const Command& command, const world::Trace& trace, const std::string& file,
                               const std::atomic<bool>& stop);

}  // namespace parley::verbs
