// run_campaign(), with the parts of the search that earlier releases offered beside it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "checker/campaign/run_campaign.hpp"
#include "compat/campaign/campaign_core.hpp"
#include "checker/campaign/options.hpp"
#include "checker/campaign/shrink/record_trace.hpp"
#include "checker/campaign/result.hpp"
#include "compat/campaign/run.hpp"
#include "compat/campaign/shrink.hpp"
#include "checker/campaign/model/swarm.hpp"
#include "protocols/core/erase.hpp"
#include "support/check.hpp"

namespace parley::faults {

// Makes the runner of a CampaignTarget (campaign_core.hpp). The search below accepts one, and needs none.
using MakeRunner = std::unique_ptr<Runner> (*)(const SwarmSpace&, const ErasedConfig&, PropertySet judged);

template <Process P>
std::unique_ptr<Runner> specialized_runner(const SwarmSpace& space, const ErasedConfig& config, PropertySet judged) {
  return std::make_unique<CampaignRun<P>>(space, typed_config<P>(config), judged);
}

inline CampaignResult run_campaign(const CampaignOptions& options, const ErasedConfig& config, MakeRunner) {
  return run_campaign(options, config);
}

}  // namespace parley::faults
