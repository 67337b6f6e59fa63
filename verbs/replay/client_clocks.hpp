// Linearizability of a history whose clients read different clocks.
//
// Every invocation and response has a range of possible times on the first client's clock (clock_bounds.hpp). If the
// history is linearizable with each operation cut to the part that is certain, it is so whatever the clocks' offsets.
// If it is not even with each operation stretched as far as possible, it is so for no offsets. Otherwise it is unknown.
#pragma once

#include <cstdint>

#include "checker/history/registers.hpp"
#include "net/world/trace.hpp"
#include "protocols/core/verdict.hpp"

namespace parley::verbs {

// REQUIRES: the times in `seen` are ticks of the clients' steps in `trace`.
Verdict check_across_clocks(const world::Trace& trace, const history::RegisterHistory& seen, std::uint64_t max_steps);

}  // namespace parley::verbs
