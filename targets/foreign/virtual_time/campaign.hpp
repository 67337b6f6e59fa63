// Campaigns on programs that use the deterministic extension, or for which the tracer does. clients.hpp draws the
// requests, and pruning.hpp shrinks a run of traced nodes by running parts of it again (rehearsal.hpp).
#pragma once

#include "checker/campaign/options.hpp"
#include "targets/foreign/protocol.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::foreign {

// Fits the run of a scenario, and the campaigns that begin with it, to the attached nodes.
void adapt_scenario(faults::CampaignOptions& options, const Experiment& experiment, const VerbOptions& verb,
                    Attachment& attachment);

// Throws EnvironmentError if the program breaks the protocol or is not deterministic.
VerbResult attack_in_virtual_time(const Experiment& experiment, const VerbOptions& verb, Attachment& attachment);

// Replays a trace in fresh processes, which keep their standard error. Adds what went wrong in it, and its history.
void explain_trace(const Experiment& experiment, const world::Trace& trace, Attachment& attachment, VerbResult& result);

}  // namespace parley::foreign
