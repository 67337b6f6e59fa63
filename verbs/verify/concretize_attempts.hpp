// Attempts to carry out a counterexample of a model, whatever the protocol.
#pragma once

#include <cstdint>
#include <functional>

#include "checker/concretize/concretize.hpp"
#include "experiment/experiment.hpp"
#include "protocols/core/ids.hpp"

namespace parley::verbs {

// With these processes faulty; the trace of what is found has no header yet.
using Attempt = std::function<concretize::Schedule(const ProcessSet& faulty, const concretize::Limits&)>;

// Who is faulty matters to the implementation, whose processes differ in their roles; and a run that breaks one of its
// own properties is better than one that does not. So each candidate gets its attempts, turn by turn.
concretize::Schedule concretize_by_attempts(const Experiment& experiment, std::uint32_t servers, std::uint32_t faulty,
                                            const concretize::Limits& limits, const Attempt& attempt);

}  // namespace parley::verbs
