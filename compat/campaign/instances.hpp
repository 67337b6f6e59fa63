// The configurations that share a campaign's runs, and the runner that makes a run in any of them.
#pragma once

#include <memory>
#include <vector>

#include "compat/campaign/campaign.hpp"

namespace parley::faults {

// A quarter of the runs have a configuration as the user gave it. A child has that of its parent.
std::size_t instance_of(const CampaignOptions& options, const Lineage& lineage);

// Both arguments must outlive the runner. `make_runner` may be null.
std::unique_ptr<Runner> runner_of(const CampaignOptions& options, const std::vector<CampaignInstance>& instances,
                                  MakeRunner make_runner);

}  // namespace parley::faults
