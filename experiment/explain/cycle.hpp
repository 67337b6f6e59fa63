// Finds the part of a run that repeats without progress. Needs only the trace.
#pragma once

#include <optional>

#include "experiment/explain/explanation.hpp"

namespace parley::explain {

// The loop of a lasso. A run that was cut off has none, as counters grow and timers jitter; its cycle starts where it
// begins to repeat the same kinds of steps, and holds each frequent kind once.
std::optional<Cycle> find_cycle(const world::Trace& trace);

Section describe_cycle(const world::Trace& trace, const Cycle& cycle, const TypedValues* typed = nullptr);

// Ends the trace of a stall after one turn of its cycle, if it has one. Steps before `healthy_from` are not in it.
world::Trace with_one_turn(world::Trace trace, std::size_t healthy_from);

}  // namespace parley::explain
