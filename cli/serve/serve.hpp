// `explore --serve`: a page to walk the states of an experiment by hand, on loopback, until the program is stopped.
#pragma once

#include <atomic>

#include "checker/explore/walk.hpp"
#include "cli/command.hpp"

namespace parley::cli {

// The file is an experiment, or a trace, at whose end the page then begins. Returns the exit status. Throws InputError
// and EnvironmentError.
int serve_walk(const Command& command, const std::atomic<bool>& stop);

// The same for any walk. The trace may be null.
int serve_states(const Command& command, const Experiment& experiment, std::unique_ptr<explore::Walk> walk,
                 const world::Trace* trace, const std::atomic<bool>& stop);

}  // namespace parley::cli
