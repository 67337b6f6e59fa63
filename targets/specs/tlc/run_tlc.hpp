// `parley tlc`: the searches of explore and simulate, behind TLC's command line, output and exit statuses.
// arguments.hpp reads the command line, and messages.hpp and notation.hpp write messages and states as TLC does.
#pragma once

#include "targets/core/target.hpp"

namespace parley::targets {

// Reads the command's own words. All output goes to the listener, and the outcome has only the exit status.
VerbOutcome run_tlc(const VerbCall& call);

}  // namespace parley::targets
