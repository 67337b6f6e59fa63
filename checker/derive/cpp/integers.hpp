// The integers that messages must hold, so that each of the others is treated like one of them.
//
// The symbolic build reports the operands of its comparisons, but not where they come from. So a search runs in step
// with an integer from a gap between those listed, and with two more from that gap. An operand that differs as they do
// is that integer, and what it is compared with gets listed. Any other difference was computed, and is not followed.
#pragma once

#include "checker/derive/cpp/machine.hpp"

namespace parley::derive::cpp {

// Adds to `given`. Throws NotDerivable.
Coverage integers_to_cover(const Code& code, std::set<std::int64_t> given);

}  // namespace parley::derive::cpp
