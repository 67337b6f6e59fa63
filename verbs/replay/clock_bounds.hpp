// When the steps of real nodes happened on one chosen clock, although every host counts from its own boot.
//
// A message arrives after it was sent, and a process measures the time between its own steps. So a step is no earlier
// than any step that it depends on, plus the time that processes measured in between, and likewise no later than those
// that depend on it. This is NTP's argument, applied to every message of the run. Its only assumption is kMaxDrift.
#pragma once

#include <cstdint>
#include <limits>
#include <vector>

#include "net/world/trace.hpp"
#include "support/function_ref.hpp"

namespace parley::verbs {

// Of one steady clock against another. The kernel slews each by at most 500 parts per million.
inline constexpr double kMaxDrift = 1e-3;

// Microseconds of the reference clock.
struct TimeBounds {
  static constexpr std::int64_t kUnbounded = std::numeric_limits<std::int64_t>::max() / 8;

  std::int64_t earliest = -kUnbounded;
  std::int64_t latest = kUnbounded;
};

// By step. `is_reference` says which processes read the reference clock. REQUIRES: the steps are in causal order.
std::vector<TimeBounds> bound_steps(const world::Trace& trace, FunctionRef<bool(std::uint32_t)> is_reference);

// For a trace whose ticks are estimates of the reference clock: moves those of the other processes just enough that no
// message arrives before it was sent, and sorts the steps by time. The reference processes keep their ticks.
void align_steps(world::Trace& trace, FunctionRef<bool(std::uint32_t)> is_reference);

}  // namespace parley::verbs
