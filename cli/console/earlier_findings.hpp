// What an earlier run of a verb found, where a new one may find something else.
#pragma once

#include <string_view>

#include "experiment/experiment.hpp"
#include "verbs/command/command.hpp"

namespace parley::cli {

// Removes the counterexamples and other traces that `verb` left in the output folder for the protocol, or study, of
// `experiment`, so that what is there afterwards is what this run found; for `simulate` those of all protocols and
// studies, and of its sweeps. The file that the experiment was read from stays, and all but samples only move aside.
void remove_earlier_findings(const Command& command, const Experiment& experiment, std::string_view verb);

}  // namespace parley::cli
