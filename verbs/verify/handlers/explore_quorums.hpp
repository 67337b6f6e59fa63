// `explore` with a quorum as one step (docs/explore.md). It searches the automaton that is derived from the handlers,
// which allows every run of the code. Only a run that the code has executed is a violation.
#pragma once

#include "checker/derive/handlers.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// What it cannot decide is unknown. REQUIRES: the experiment has no faults but its faulty servers, and no timing.
VerbResult explore_quorums(derive::Handlers& handlers, const Experiment& experiment, const VerbOptions& verb);

}  // namespace parley::verbs
