// This folder is the verb `explore` (explore.hpp), which searches the schedules of an instance; faulty_sets.hpp varies
// who is Byzantine, and explore_summary.hpp makes the result. This header decides which of the explorer's searches an
// experiment gets, and how their results are worded.
#pragma once

#include "protocols/core/erased.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// `explored` is Experiment::explored(), and `config` its instance. Throws InputError.
VerbResult explore_instance(const Experiment& explored, const VerbOptions& verb, const ErasedConfig& config);

// For stepping by hand, which knows neither time nor ordered links. Throws InputError.
void refuse_timed_or_fifo(const Experiment& experiment);

// Whether it comes from iterative bounding. Its metric `departures`, if any, is the bound that was completed.
bool is_bounded_result(const VerbResult& result);
// Says in the undecided verdicts of such a result what was searched.
void note_completed_bound(VerbResult& result);

}  // namespace parley::verbs
