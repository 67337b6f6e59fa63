// A monitor does not count a process as correct if it crashes for good, or crashes and keeps nothing. But up to its
// crash, the run is also one in which it never crashes, and a safety property that fails there has failed for good.
#pragma once

#include "experiment/modules/protocol_entry.hpp"

namespace parley::cli {

inline constexpr std::size_t kJudgedCrashes = 8;  // each costs a monitor, or a replay

// The note of a simulation's `unknown`, until simulate_before_crashes() has a run that shows the violation.
inline constexpr const char* kBrokenBeforeCrash = "broken before a planned crash, in a run without a trace";

inline constexpr const char* kChurnedAreNotCorrect = "processes under churn do not count as correct";

// Adds a limit to the scope if there were more.
void name_unjudged(std::size_t crashes, VerbResult& result);

// Adds a limit for a server that a strategy stops, at a time that is not planned, and for one that restarts without
// durable state. `has_kills`: whether this verb carries out deploy/kills.
void name_never_correct(const Experiment& experiment, bool has_kills, VerbResult& result);

// Adds what a real run violates before each such crash. A process whose crash never came counts as correct.
// `replay` must not call this again.
void judge_before_crashes(const Experiment& experiment, const world::Trace& trace,
                          VerbResult (*replay)(const Experiment&, const world::Trace&), VerbResult& result);

// The ticks of the first kJudgedCrashes such crashes that the experiment plans, the latest first.
std::vector<std::uint64_t> judged_crash_ticks(const Experiment& experiment, bool has_durable);

// Simulated runs are watched up to each of those (net/sim/trusting_watch.hpp). If that has found a property broken,
// this makes them again without the crash, so that the violation has a trace.
void simulate_before_crashes(const Experiment& experiment, VerbOptions verb,
                             VerbResult (*simulate)(const Experiment&, const VerbOptions&), VerbResult& result);

}  // namespace parley::cli
