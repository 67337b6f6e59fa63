// What a receiver would compute or do for a message in circumstances other than those of a dry run. None of this is a
// step of the run, so a handler that fails here only ends the attempt.
#pragma once

#include "checker/campaign/model/execution.hpp"
#include "protocols/core/hash_watch.hpp"

namespace parley::faults::campaign {

struct Arrival {
  ProcessId from;
  ProcessId to;
  const Erased::Message* message = nullptr;
};

// `hashes` are those of the message's dry run. With `fires_timers`, each of the receiver's timers then fires once, as
// if it verified in batches. Digests that depend on a secret (secrets.hpp, own_secret.hpp) are all zero.
std::vector<crypto::HashValue> foreseen_hashes(Execution& run, const Arrival& arrival, bool fires_timers,
                                               std::vector<crypto::HashValue> hashes);

struct ForeseenStep {
  bool has_output = false;  // false if the handler fails
  Item script;              // with which the run takes that very step
};

// Draws the step's choices, and a schedule of that level.
ForeseenStep foreseen_step(Execution& run, const Arrival& arrival, ScheduleLevel level);

}  // namespace parley::faults::campaign
