// Campaigns as experiments ask for them and verbs report them.
#pragma once

#include <functional>
#include <span>

#include "checker/campaign/result.hpp"
#include "experiment/experiment.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "experiment/result.hpp"

namespace parley::cli {

// Throws InputError where the experiment is no instance of the protocol.
using RunCampaign = std::function<faults::CampaignResult(const Experiment&, const faults::CampaignOptions&)>;

// Also tries instances of one process more, and of fewer what is found in this one. Throws InputError.
VerbResult attack_with(const Experiment& experiment, const VerbOptions& verb, std::span<const PropertyInfo> properties,
                       const RunCampaign& run_campaign);

}  // namespace parley::cli
