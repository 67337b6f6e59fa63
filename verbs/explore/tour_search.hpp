// The exploration of a tour, which must end soon and in little memory.
#pragma once

#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// The full search if it fits, and otherwise iterative bounding. That also follows if the full search fired no timer.
VerbResult explore_for_tour(const ProtocolEntry& entry, const Experiment& experiment, VerbOptions options);

}  // namespace parley::verbs
