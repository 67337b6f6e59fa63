// What the history of a load shows of the store's limits. All look at the requests that were due from `from` on.
#pragma once

#include <span>

#include "net/store/load/load.hpp"

namespace parley::store {

// Whether an open loop offered more than was served, so that requests queued up, in the store or for a session.
bool is_overloaded(std::span<const Exchange> history, std::uint64_t from);

// Whether requests, once sent, took about as long as the quickest: more in flight would then be served as well.
// `quickest` is the time of a request that was alone, if the history has none.
bool has_spare_capacity(std::span<const Exchange> history, std::uint64_t from, std::uint64_t quickest = UINT64_MAX);

// Whether an open loop's requests waited longer to be sent than they queued in the store, which has spare capacity.
// Spare capacity alone does not tell: on a long link, a growing queue stays below one round trip for a long time.
bool lacks_sessions(std::span<const Exchange> history, std::uint64_t from);

}  // namespace parley::store
