// What a campaign has tried, as the metrics of its result.
#pragma once

#include "checker/campaign/result.hpp"
#include "experiment/result.hpp"

namespace parley::verbs {

void add_attack_metrics(const faults::CampaignResult& found, VerbResult& result);

}  // namespace parley::verbs
