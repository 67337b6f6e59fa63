// What a campaign never exercised, so that nobody takes it for tested.
#pragma once

#include "checker/campaign/result.hpp"
#include "experiment/result.hpp"
#include "modules/probes.hpp"

namespace parley::verbs {

// Adds the handlers' lines that no run reached and the kinds of messages that none delivered.
void add_gaps(const faults::CampaignResult& found, const modules::FoundProbe& probe, VerbResult& result);

}  // namespace parley::verbs
