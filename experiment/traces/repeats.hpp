// Finds the part of a run that repeats without progress. Needs only the trace.
#pragma once

#include <optional>

#include "net/world/trace.hpp"

namespace parley::traces {

// The steps from `from` up to `until` are one round of what the rest of the run repeats.
struct Cycle {
  std::size_t from = 0;
  std::size_t until = 0;
  bool is_exact = false;  // it returns to the same state; otherwise only the kinds of steps repeat
};

// What a step does, without its process and its values.
std::string action_of(const world::TraceStep& step);

// The loop of a lasso. A run that was cut off has none, as counters grow and timers jitter; its cycle starts where it
// begins to repeat the same kinds of steps, and holds each frequent kind once.
std::optional<Cycle> find_cycle(const world::Trace& trace);

// Ends the trace of a stall after one turn of its cycle, if it has one. Steps before `healthy_from` are not in it.
world::Trace with_one_turn(world::Trace trace, std::size_t healthy_from);

}  // namespace parley::traces
