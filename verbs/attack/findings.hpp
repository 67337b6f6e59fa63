// Writes a scenario beside each counterexample.
#pragma once

#include "checker/campaign/result.hpp"
#include "experiment/result.hpp"

namespace parley::verbs {

// For x.trace.jsonl, x.scenario.
std::string scenario_name(const std::string& trace_name);

// Adds the file to `result`, or a line that says why there is none. Without `config` and `circumstances`, which a
// campaign has, both are derived from the trace.
void add_scenario(const experiment::KeptTrace& kept, VerbResult& result, const ErasedConfig* config = nullptr,
                  const faults::Circumstances* circumstances = nullptr);

// For the counterexamples of `explore` and `simulate`.
VerbResult with_scenarios(VerbResult result);

// Empty if no scenario shows the violation.
std::string scenario_text(const world::Trace& trace, const ErasedConfig* config,
                          const faults::Circumstances* circumstances);

}  // namespace parley::verbs
