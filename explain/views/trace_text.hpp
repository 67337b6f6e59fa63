// An explanation, the steps of its trace, and the summary of a result, as text that is safe for a terminal.
#pragma once

#include <string>
#include <vector>

#include "experiment/result.hpp"
#include "explain/explanation.hpp"

namespace parley::explain {

// `replay` is the command that replays the trace, or empty.
std::vector<std::string> explanation_lines(const explain::Explanation& explanation, const std::string& replay);

// Each step with its state changes and its tampering. A short listing abbreviates values and stops after one cycle.
std::string steps_text(const world::Trace& trace, const explain::Explanation& explanation, bool is_short);

// In place of to_lines(), for a person: verdicts that say the same share a line, and so do metrics.
std::string summary_text(const VerbResult& result);

// The same for a pipe: a line for each verdict and metric, but of a real run only the main metrics.
std::string piped_text(VerbResult result);

// One verdict as summary_text() has it.
std::string verdict_text(const PropertyVerdict& verdict);

}  // namespace parley::explain
