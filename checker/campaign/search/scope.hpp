// What the verdicts of a campaign cover.
#pragma once

#include "checker/campaign/model/instance.hpp"
#include "net/world/scope.hpp"

namespace parley::faults::campaign {

// Without the limit that ended the campaign.
world::Scope scope_of(const CampaignInstance& instance, const Coverage& coverage);

}  // namespace parley::faults::campaign
