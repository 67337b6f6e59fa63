// For monitors whose properties speak of correct processes alone.
#pragma once

#include "protocols/core/ids.hpp"

namespace parley::problems {

// With durable state, a monitor also gets the outputs of faulty processes. One that was not told who is correct
// trusts all, so that it misses nothing. The types are open because a proof has its own.
template <class Set, class Id>
constexpr bool is_judged(const Set& correct, const Id& who) {
  return correct.contains(who) || correct.empty();
}

}  // namespace parley::problems
