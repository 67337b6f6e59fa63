// The parts of an account that a library's maintainer needs, who knows its lines and messages but not its adapter.
#pragma once

#include "explain/explanation.hpp"

namespace parley::explain {

// For a hosted protocol. Reads what its kit has logged (docs/hosted.md), so `explanation.code` must be filled in.
void add_source_places(const world::Trace& trace, bool is_stall, Explanation& explanation);

}  // namespace parley::explain
