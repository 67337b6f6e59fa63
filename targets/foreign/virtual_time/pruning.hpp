// Shrinks a run of traced nodes. Every candidate starts interpreters anew, so there is time for a few hundred and not
// for thousands. They are therefore chosen by what caused what, and those that cannot succeed are never run.
#pragma once

#include "checker/campaign/search/route.hpp"
#include "net/foreign/node_pool.hpp"
#include "targets/foreign/workloads/settings.hpp"

namespace parley::foreign {

faults::Case pruned_case(const Settings& settings, const faults::CampaignInstance& instance,
                         const faults::campaign::RecordedRun& recorded, faults::Cutoff& cutoff, NodePool& pool);

}  // namespace parley::foreign
