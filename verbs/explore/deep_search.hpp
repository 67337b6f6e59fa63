// Continues a random or bounded exploration with the search of `attack`, on the explored instance.
#pragma once

#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// Adds to `result`, if that has no counterexample yet. A campaign knows nothing of the explorer's budgets, so its
// finding changes a verdict only if the run keeps to them; otherwise a line tells of it.
void add_deep_search(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb,
                     VerbResult& result);

}  // namespace parley::verbs
