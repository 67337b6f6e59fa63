// What the verdicts of a campaign cover.
#pragma once

#include "checker/campaign/model/instance.hpp"
#include "net/world/scope.hpp"

namespace parley::faults::campaign {

// Without the limit that ended the campaign.
world::Scope scope_of(const CampaignInstance& instance, const Coverage& coverage);

// Rewrites the limits that say how far the runs came, after more runs were added to `coverage`.
void update_reached(const CampaignInstance& instance, const Coverage& coverage, world::Scope& scope);

// A finding is shown with the faults of its own instance, which may be larger than the given one.
inline void take_faults(const world::Scope& of_finding, world::Scope& scope) {
  scope.on = of_finding.on;
  scope.off = of_finding.off;
}

}  // namespace parley::faults::campaign
