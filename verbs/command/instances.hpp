// The instances that `attack` and `explore` search, for the command line and for the testing API.
#pragma once

#include "verbs/command/command.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::verbs {

// Only `attack` takes sweeps. Anything else is one point at no path. Throws InputError.
std::vector<SweepPoint> read_instances(const Command& command);

}  // namespace parley::verbs
