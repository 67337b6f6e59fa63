// Tells the user where the adversary was blind. If a check rejects every altered message of a kind, as one with a
// private hash function does, then the code behind that check has met no lie.
#pragma once

#include "checker/campaign/coverage.hpp"
#include "checker/campaign/model/instance.hpp"
#include "net/world/scope.hpp"

namespace parley::faults::campaign {

// Without a probe it names only the kinds.
void add_rejections(const CampaignInstance& instance, const Coverage& coverage, Probe* probe, world::Scope& scope);

}  // namespace parley::faults::campaign
