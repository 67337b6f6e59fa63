// What this machine has to offer.
#pragma once

#include <cstdint>

namespace parley::experiment {

// Memory of this machine, or of the part of it that this program may have (a control group); 0 when unknown.
std::uint64_t memory_bytes();

// From now on the program ends with one line and `kExitUndecided`, on whatever thread, when it wants more memory than
// that, instead of being killed or making the machine swap. For verbs whose runs nobody can foresee the size of: what
// is in flight depends on what handlers send.
void end_when_memory_is_full();

// After end_when_memory_is_full(): a step of code under test whose request is refused while most memory is free, as
// with a length that a Byzantine process chose, gets std::bad_alloc instead, and so becomes a finding.
void fail_steps_that_overallocate();

}  // namespace parley::experiment
