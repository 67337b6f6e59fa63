// The verbs that read scenarios: `test` and `attack --from`. testbed.hpp offers searches and scenarios to a user's own
// tests, by calling the protocol target.
#pragma once

#include "targets/core/target.hpp"

namespace parley::faults {
struct CampaignOptions;
}

namespace parley::targets {

// Provides the nodes of an experiment, if they are other programs, until it is called again. Returns what changes in
// their campaigns.
using AttachNodes = std::function<std::function<void(faults::CampaignOptions&)>(const Experiment&, const VerbOptions&)>;
// Adds what only those nodes can tell of a failure.
using ExplainNodes = std::function<void(VerbResult&)>;

VerbOutcome test_scenarios(const VerbCall& call, const AttachNodes& attach = {},
                           const ExplainNodes& explain_nodes = {});
VerbOutcome attack_from_scenario(const VerbCall& call, const AttachNodes& attach = {});

// The command's one scenario as a test. The result always has a trace: the finding, or else the run that was played.
VerbResult play_scenario(const Command& command, const std::atomic<bool>& stop);

}  // namespace parley::targets
