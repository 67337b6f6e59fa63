// A monitor does not count a process as correct if it crashes for good, or crashes and keeps nothing. But up to its
// crash, the run is also one in which it never crashes, and a safety property that fails there has failed for good.
#pragma once

#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

inline constexpr std::size_t kJudgedCrashes = 8;  // each costs a monitor, or a replay

inline constexpr const char* kChurnedAreNotCorrect = "processes under churn do not count as correct";

// For a simulation in which work takes time.
inline constexpr const char* kOutputsSkipQueue = "an output counts when its event arrives, even at a busy process";

// Whether the monitor keeps the outputs of a process that has crashed, but only until that one restarts.
inline bool hears_until_restart(const ProtocolFacts& facts) {
  return facts.is_uniform && !facts.sees_restarted;
}

// Adds a limit to the scope if there were more.
void name_unjudged(std::size_t crashes, VerbResult& result);

// Adds a limit for a server that a strategy stops, at a time that is not planned, and for one that restarts without
// durable state. `has_kills`: whether this verb carries out deploy/kills.
void name_never_correct(const Experiment& experiment, bool has_kills, VerbResult& result);

// Adds what a real run violates before each such crash. A process whose crash never came counts as correct.
// `replay` must not call this again.
void judge_before_crashes(const Experiment& experiment, const world::Trace& trace,
                          VerbResult (*replay)(const Experiment&, const world::Trace&), VerbResult& result);

// Up to which a simulated run is watched (net/sim/trusting_watch.hpp), in order: the ticks of the first kJudgedCrashes
// such crashes, and of as many restarts, before which a uniform monitor still hears a process that keeps nothing.
std::vector<std::uint64_t> trusted_ticks(const Experiment& experiment, const ProtocolFacts& facts);

// Adds what that leaves out to the scope.
void name_limits_of_trust(const Experiment& experiment, VerbResult& result);

// Turns the trace of a simulated run into that of the run under `plan`, which is the same before `tick`.
void cut_before(const Experiment& experiment, const faults::FaultPlan& plan, const ProcessSet& correct,
                std::uint64_t tick, world::Trace& trace);

}  // namespace parley::verbs
