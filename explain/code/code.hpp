// Connects the steps of a trace with the protocol's source. line_counter.hpp tells which lines each step runs, and
// neighbours.hpp makes runs that differ a little from the counterexample. suspects.hpp ranks functions by how well they
// tell the failing runs from the passing ones, and by the clues of clues.hpp.
#pragma once

#include "experiment/experiment.hpp"
#include "explain/explanation.hpp"
#include "support/function_ref.hpp"

namespace parley::explain {

// Builds the instrumented handlers if need be. Throws InputError, EnvironmentError and BuildInterrupted.
CodeReport report_code(const Experiment& experiment, const world::Trace& trace, const Explanation& explanation);

// Executes the trace once, and calls `stop` right before the handler of `step`. A failing handler ends the program, as
// a debugger expects. Throws InputError if that handler is not reached.
void run_to_breakpoint(const Experiment& experiment, const world::Trace& trace, std::size_t step,
                       FunctionRef<void()> stop);

}  // namespace parley::explain
