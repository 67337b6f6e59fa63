// Searches for a timely run in which the adversary keeps preventing progress (docs/adversary.md).
//
// Such a run needs a rare choice in every view, so sampling whole runs cannot find it. This search keeps a few worlds
// for each number of epochs without progress, continues mostly the furthest, and falls back when those are doomed.
#pragma once

#include "checker/campaign/model/instance.hpp"
#include "checker/campaign/result.hpp"
#include "checker/campaign/search/cutoff.hpp"

namespace parley::faults::campaign {

// Adds its steps, its limit and any finding to `result`. `effort` is what the campaign has used.
void seek_livelock(const CampaignInstance& instance, double effort, Cutoff& cutoff, CampaignResult& result);

}  // namespace parley::faults::campaign
