// Describes the part of a run that repeats without progress.
#pragma once

#include "explain/explanation.hpp"

namespace parley::explain {

Section describe_cycle(const world::Trace& trace, const traces::Cycle& cycle,
                       const traces::TypedValues* typed = nullptr);

}  // namespace parley::explain
