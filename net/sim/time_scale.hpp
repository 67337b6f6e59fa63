// The unit in which a simulation counts time. Work and transmissions take fractions of a tick, and rounding them would
// make results depend on the length of a tick. A run that has them therefore counts in parts of a tick.
#pragma once

#include <algorithm>
#include <cstdint>

#include "net/sim/options.hpp"
#include "net/sim/run_result.hpp"
#include "protocols/core/effects.hpp"

namespace parley::sim {

class TimeScale {
 public:
  explicit TimeScale(const Options& options);

  bool is_fine() const { return is_fine_; }
  std::uint64_t tick() const { return is_fine_ ? CryptoCosts::kTick : 1; }

  std::uint64_t time_of(std::uint64_t ticks) const {
    return is_fine_ ? std::min(ticks, kBeyondAnyRun) * CryptoCosts::kTick : ticks;
  }
  // That of a timer is at least one tick, and not just one part.
  TickRange delay_of(TickRange after) const {
    if (is_fine_)
      for (Ticks* bound : {&after.least, &after.most}) bound->count = time_of(std::max<std::uint64_t>(1, bound->count));
    return after;
  }
  std::uint64_t whole_ticks(std::uint64_t time) const { return is_fine_ ? time / CryptoCosts::kTick : time; }
  std::uint64_t remainder(std::uint64_t time) const { return is_fine_ ? time % CryptoCosts::kTick : 0; }
  std::uint64_t next_whole_tick(std::uint64_t time) const { return time - remainder(time) + tick(); }
  Counters in_ticks(Counters counters) const {
    counters.tick_parts = remainder(counters.ticks);
    counters.ticks = whole_ticks(counters.ticks);
    return counters;
  }

  // The same options, with all their ticks in this unit.
  Options convert(Options options) const;

 private:
  static constexpr std::uint64_t kBeyondAnyRun = 4'000'000'000'000;  // ticks; four such times fit 64 bits

  void convert(Latency& latency) const;
  void convert(Network& network) const;

  bool is_fine_;
};

}  // namespace parley::sim
