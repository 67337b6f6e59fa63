// A Byzantine process can do at least what a correct one does. If its alphabet cannot say that much, the search has not
// tested it.
#pragma once

#include "checker/explore/schedules/schedules.hpp"
#include "experiment/result.hpp"

namespace parley::verbs {

// Compares what receivers `accepted` in an exhausted search with the run without faults. If a Byzantine process could
// say only some kinds of what it says there, verdicts are bounded. If it could say nothing, they are unknown.
void require_heard_adversary(const ErasedConfig& config, const explore::ExploreOptions& options,
                             const explore::schedules::Assumptions& assumptions,
                             const explore::AcceptedMessages& accepted, VerbResult& result);

}  // namespace parley::verbs
