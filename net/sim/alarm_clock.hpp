// The timers of all processes, and the alarms for them in the queue.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "net/sim/queue.hpp"
#include "net/sim/timers.hpp"

namespace parley::sim {

template <class Timer>
class AlarmClock {
 public:
  // `queue` must outlive it.
  AlarmClock(std::uint32_t processes, Queue& queue) : queue_(queue), timers_(processes) {}

  void set(ProcessId self, const Timer& timer, std::uint64_t due) {
    const std::uint32_t alarm = timers_[self.value].set(timer, due, set_++);
    if (alarm != 0) queue_.add(due, Alarm{self.value, alarm});
  }
  void cancel(ProcessId self, const Timer& timer) { timers_[self.value].cancel(timer); }
  void cancel_all(ProcessId self) { timers_[self.value].clear(); }
  bool any_armed() const { return !std::ranges::all_of(timers_, &Timers<Timer>::empty); }

  // For alarms that go off now: takes the timers that are due, in the order in which they were set, and hands each to
  // `ring(process, timer)`, which may set and cancel others.
  template <class Ring>
  void go_off(const std::vector<Alarm>& alarms, Ring&& ring) {
    due_.clear();
    for (const Alarm& alarm : alarms)
      if (const auto* armed = due_timer(alarm)) due_.emplace_back(armed->order, alarm);
    const auto earlier = [](const auto& a, const auto& b) { return a.first < b.first; };
    if (!std::is_sorted(due_.begin(), due_.end(), earlier)) std::sort(due_.begin(), due_.end(), earlier);
    for (const auto& [order, alarm] : due_)
      if (auto* armed = due_timer(alarm)) ring(ProcessId{alarm.process}, timers_[alarm.process].take(*armed));
  }

 private:
  // Null when the alarm is stale, or too early: then it is sent on.
  typename Timers<Timer>::Armed* due_timer(const Alarm& alarm) {
    auto* armed = timers_[alarm.process].of_alarm(alarm.number);
    if (armed == nullptr || armed->due <= queue_.now()) return armed;
    armed->goes_off = armed->due;
    queue_.add(armed->due, alarm);
    return nullptr;
  }

  Queue& queue_;
  std::vector<Timers<Timer>> timers_;
  std::uint64_t set_ = 0;
  std::vector<std::pair<std::uint64_t, Alarm>> due_;  // with the order of setting
};

}  // namespace parley::sim
