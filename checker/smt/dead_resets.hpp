// Resets and decrements rule out the complete method, but often no violating run gets as far as the first one.
#pragma once

#include "checker/smt/limits.hpp"
#include "checker/smt/system.hpp"

namespace parley {

// The system without such rules if none is ever enabled on a run that satisfies `target`; otherwise unchanged.
System without_dead_resets(const System& system, const Prop& target, const Limits& limits);

}  // namespace parley
