// From a parsed command to its exit status.
#pragma once

#include "verbs/command/command.hpp"

namespace parley::cli {

// Throws InputError and EnvironmentError.
int dispatch(Command& command);

}  // namespace parley::cli
