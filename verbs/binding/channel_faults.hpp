// The faults of an experiment of routed payments that the protocol does not survive, or that excuse a forced close.
#pragma once

#include "experiment/experiment.hpp"

namespace parley::verbs {

// Clears the parameter `timely` if a correct peer's answer may be lost or late. Throws InputError for a restart, unless
// the protocol is a copy with durable state or the file is the record of a run.
void fit_channel_faults(Experiment& experiment);

}  // namespace parley::verbs
