// What the verdicts of an exploration cover.
#pragma once

#include "checker/explore/schedules/schedules.hpp"
#include "net/world/scope.hpp"

namespace parley::verbs {

world::Scope search_scope(const ErasedConfig& config, const explore::ExploreOptions& options,
                          const explore::schedules::Assumptions& assumptions, const explore::ExploreResult& found);

}  // namespace parley::verbs
