// A campaign with enough effort shares it among three searches, which run one after the other: sampling, a systematic
// search (attack_systematic.hpp), and sampling at a second size with t + 1. Sampling comes first and
// gets most, so the others change only campaigns that would have found nothing or found it late.
#pragma once

#include <vector>

#include "verbs/attack/attack_summary.hpp"

namespace parley::verbs {

// `instances` are those of `options`, and the second size is added to them if it gets runs.
faults::CampaignResult run_portfolio(std::vector<Experiment>& instances, const faults::CampaignOptions& options,
                                     const RunCampaign& run_campaign, const Configure& configure);

}  // namespace parley::verbs
