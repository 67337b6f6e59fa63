// Armed timers of one process. However often a timer is set again, one alarm for it lies in the calendar: one that goes
// off before the timer is due is sent on to when it is. So to set a timer again, as a follower does at every heartbeat,
// costs a comparison and two numbers.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "protocols/core/equal.hpp"
#include "protocols/core/process.hpp"

namespace parley::sim {

// How long a timer takes: at least one tick.
inline std::uint64_t draw_ticks(TickRange after, Rng& rng) {
  const std::uint64_t spread = after.most.count - after.least.count;
  return std::max<std::uint64_t>(1, after.least.count + (spread > 0 ? rng.below(spread + 1) : 0));
}

template <class Timer>
class Timers {
 public:
  struct Armed {
    Timer timer;
    std::uint32_t alarm = 0;     // the number of the one that counts for it; older ones are stale
    std::uint64_t goes_off = 0;  // that alarm; `due` at the latest
    std::uint64_t due = 0;
    std::uint64_t order = 0;  // of setting, over the whole run: of what is due at one tick, the first set rings first
  };

  // Returns the number of the alarm that has to go off at `due`; 0 when the one under way will do.
  std::uint32_t set(const Timer& timer, std::uint64_t due, std::uint64_t order) {
    Armed* armed = find([&](const Armed& other) { return equal(other.timer, timer); });
    const bool is_new = armed == nullptr;
    if (is_new) armed = &armed_.emplace_back(Armed{timer});
    armed->due = due;
    armed->order = order;
    if (!is_new && armed->goes_off <= due) return 0;
    armed->goes_off = due;
    return armed->alarm = ++alarms_;
  }

  void cancel(const Timer& timer) {
    if (Armed* armed = find([&](const Armed& other) { return equal(other.timer, timer); })) erase(*armed);
  }

  // That of an alarm; null when the alarm is stale.
  Armed* of_alarm(std::uint32_t alarm) {
    return find([&](const Armed& other) { return other.alarm == alarm; });
  }

  // It is armed no longer. REQUIRES: `armed` is one of these.
  Timer take(Armed& armed) {
    Timer timer = std::move(armed.timer);
    erase(armed);
    return timer;
  }

  bool empty() const { return armed_.empty(); }
  void clear() { armed_.clear(); }

 private:
  template <class Wanted>
  Armed* find(Wanted&& wanted) {
    const auto place = std::find_if(armed_.begin(), armed_.end(), wanted);
    return place == armed_.end() ? nullptr : &*place;
  }

  void erase(Armed& armed) { armed_.erase(armed_.begin() + (&armed - armed_.data())); }

  std::uint32_t alarms_ = 0;
  InlineVector<Armed, 2> armed_;
};

}  // namespace parley::sim
