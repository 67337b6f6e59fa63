// When timers fire and messages arrive in a timed run (docs/fault-model.md). Each engine counts a tick in its own
// units.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/core/effects.hpp"

namespace parley::world {

// In ticks of true time, both ends included.
struct Duration {
  long double least = 0;
  long double most = 0;
};

// Of one tick of a clock.
inline Duration tick_duration(double drift) {
  return {1 / (1 + static_cast<long double>(drift)), 1 + static_cast<long double>(drift)};
}

// A timer is set for at least one tick.
inline Duration timer_duration(TickRange after, double drift) {
  const std::uint64_t least = std::max<std::uint64_t>(after.least.count, 1);
  const Duration tick = tick_duration(drift);
  return {tick.least * static_cast<long double>(least),
          tick.most * static_cast<long double>(std::max(least, after.most.count))};
}

}  // namespace parley::world
