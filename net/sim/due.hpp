// What the calendar holds: deliveries and alarms, by tick.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

namespace parley::sim {

struct Delivery {
  std::uint32_t payload;  // its place in the pool
  std::uint32_t to;
};

// Which timer it is for, and when that was set, is with the timers of the process (timers.hpp).
struct Alarm {
  std::uint32_t process;
  std::uint32_t number;
};

struct Slot {
  std::vector<std::uint32_t> broadcasts;  // uniform networks: payloads for everybody but their senders
  std::vector<Delivery> deliveries;
  std::vector<Alarm> alarms;  // in any order

  friend void swap(Slot& a, Slot& b) noexcept {
    a.broadcasts.swap(b.broadcasts);
    a.deliveries.swap(b.deliveries);
    a.alarms.swap(b.alarms);
  }
  void clear() {
    broadcasts.clear();
    deliveries.clear();
    alarms.clear();
  }
};

// Deliveries and alarms beyond the calendar's span, in order of ticks, then of asking.
class FarHeap {
 public:
  bool empty() const { return heap_.empty(); }
  // REQUIRES: not empty().
  std::uint64_t next_tick() const { return heap_.front().tick; }

  void push(std::uint64_t tick, std::variant<Delivery, Alarm> due);

  // Deliveries due at `tick` go in front of those that the slot holds: they were asked for before all of these.
  void take(std::uint64_t tick, Slot& slot) {
    if (!heap_.empty() && heap_.front().tick == tick) take_due(tick, slot);
  }

 private:
  struct Far {
    std::uint64_t tick;
    std::uint64_t order;
    std::variant<Delivery, Alarm> due;
    bool operator<(const Far& other) const {  // for a heap with the earliest on top
      return std::pair(tick, order) > std::pair(other.tick, other.order);
    }
  };

  void take_due(std::uint64_t tick, Slot& slot);

  std::vector<Far> heap_;
  std::uint64_t next_ = 0;
};

}  // namespace parley::sim
