// `explore --serve`: a page to walk the states of an experiment by hand, on loopback, until the program is stopped.
#pragma once

#include <atomic>

#include "checker/explore/walk.hpp"
#include "targets/core/target.hpp"

namespace parley::targets {

// The file is an experiment, or a trace, at whose end the page then begins. Throws InputError and
// EnvironmentError.
VerbOutcome serve_walk(const VerbCall& call);

// The same for any walk. The trace may be null.
VerbOutcome serve_states(const VerbCall& call, const Experiment& experiment, std::unique_ptr<explore::Walk> walk,
                         const world::Trace* trace);

struct WalkPlugin : modules::Plugin {
  static constexpr const char* kName = "walk";
  decltype(&serve_walk) of_file = serve_walk;
  decltype(&serve_states) of_states = serve_states;
};

}  // namespace parley::targets
