// Conformance of a trace to a first-order model.
#pragma once

#include <atomic>

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "verbs/conform/proof.hpp"

namespace parley::verbs {

// The result has the one verdict `conformance`, and the fact `out_of_scope` where that applies. `experiment` is the
// trace's own. Throws InputError if the trace does not replay. `stop` may be null.
VerbResult conform_to_first_order(const Experiment& experiment, const world::Trace& trace, const MappedModel& mapped,
                                  const std::atomic<bool>* stop);

}  // namespace parley::verbs
