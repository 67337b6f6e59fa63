// An experiment with t > 0 promises to tolerate faults. If it names none for `explore`, a short second search has them.
#pragma once

#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// `result` is that of the search without faults, and keeps its figures. A verdict that holds there stays exhaustive
// only if the second search is.
void try_promised_faults(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb,
                         VerbResult& result);

}  // namespace parley::verbs
