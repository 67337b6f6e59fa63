// Searches in which the order and the time of pending events are part of the state: iterative bounding, timed runs and
// ordered links. The collapsed search (collapse.hpp) is faster because it forgets both. bounded_search.cpp searches
// depth first for each bound, and full_search.cpp breadth first. Both try the moves of moves.hpp; zone.hpp bounds when
// events can happen, and traces.hpp turns the moves into a trace.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "checker/explore/options.hpp"
#include "protocols/core/erased.hpp"

namespace parley::explore::schedules {

struct Timing {
  double drift = 0;                    // a timer of d ticks takes from d / (1 + drift) to d * (1 + drift)
  std::optional<std::uint64_t> delta;  // a message sent at tick s arrives by max(s, gst) + delta; none: at any time
  std::uint64_t gst = 0;
};

struct Assumptions {
  bool fifo = false;
  std::optional<Timing> timing;  // none: durations are ignored
  // Only in a bounded search without drift. Every clock shows the true time, which is then part of the state.
  bool has_clocks = false;
};

struct BoundedResult {
  ExploreResult found;                     // decides only what a run shows
  std::optional<std::uint32_t> completed;  // every run with at most so many departures was checked
};

// Both searches use one thread and no reductions, and throw NotApplicable if a step has too many random outcomes.

// Every run with at most k departures from the timely, honest run (moves.hpp), for k = 0, 1, ... `max_departures`.
// `goes_on`, if given, is asked after each transition, and ends the search within its present bound.
BoundedResult search_bounded(const ErasedConfig& config, const ExploreOptions& options, const Assumptions& assumptions,
                             std::uint8_t max_departures, const std::function<bool()>& goes_on = {});

// Every run, breadth first. Also throws NotApplicable if the adversary's alphabet is too large.
ExploreResult search_all(const ErasedConfig& config, const ExploreOptions& options, const Assumptions& assumptions);

// Whether no choice of message delays lets all timers of this trace of the explorer keep their durations.
bool needs_early_timer(const ErasedConfig& config, const world::Trace& trace);

}  // namespace parley::explore::schedules
