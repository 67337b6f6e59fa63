// The experiment of a command, which need not be in a file. All functions throw InputError.
#pragma once

#include "verbs/command/command.hpp"

namespace parley::verbs {

// For code that is named alone: the experiment.json of a folder, or else the smallest size that has a fault.
// REQUIRES: --source is loaded.
void imply_experiment(Command& command);
// For a verb whose verdicts hold only at that size: tells the user, and keeps it for the scope.
void note_implied_size(Command& command);

// With --set applied, and nothing checked.
nlohmann::json document_of(const Command& command);
Experiment experiment_of(const Command& command);

}  // namespace parley::verbs
