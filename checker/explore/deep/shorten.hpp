// Shortens a counterexample by delta debugging.
#pragma once

#include "checker/explore/deep/runner.hpp"

namespace parley::explore {

// A run that violates `property` as `run` does, and is not longer. Its work is bounded, and it ends at an interrupt.
Run shorten(Runner& runner, Run run, std::size_t property);

}  // namespace parley::explore
