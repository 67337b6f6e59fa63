// Whether the replicas of a log agree. Clients alone cannot tell: a fork may give each of them plausible answers.
#pragma once

#include <vector>

#include "deploy/node/node_tally.hpp"
#include "experiment/result.hpp"

namespace parley::deploy {

// The verdict on state_machine_safety: no two `correct` servers, or lives of one, applied different entries at an
// index.
PropertyVerdict compare_replicas(const std::vector<AppliedEntries>& applied, const ProcessSet& correct);

}  // namespace parley::deploy
