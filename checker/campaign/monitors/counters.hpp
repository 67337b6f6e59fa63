// Looks for a deadline beyond the end of a stalled run. It finds the clocks and the integers of correct processes that
// move one way only, and lets each leap ahead. Such a leap is no step of the fault model, so it can raise a doubt about
// a violation, but never show one.
#pragma once

#include <map>

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

class Counters {
 public:
  using Leap = FunctionRef<void(Snapshot&)>;
  // Makes the leap in the world of the first reading, goes on briefly, and returns the properties that are fulfilled
  // then. Nothing if a handler fails or time is up, which ends the leaps of that counter.
  using Trial = FunctionRef<std::optional<PropertySet>(Leap)>;

  // At several points of one run without progress.
  void read(const Execution& run);

  // The properties that a leap beyond the last reading fulfils. A leap also disturbs the run, as by making messages
  // stale, so it counts only if none to a value that the run has really passed has the same effect.
  PropertySet fulfilled_by_leaps(Trial trial) const;

 private:
  struct Counter {
    std::uint64_t field = 0;  // the same in all processes, and in all elements of a table
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::uint64_t most = 0;  // of its type
    std::uint32_t rises = 0;
    std::uint32_t falls = 0;
    std::uint32_t changed_at = 0;  // a reading
  };
  using Address = std::pair<std::uint32_t, std::uint64_t>;  // a process and a place in its state

  bool is_steady(const Address& address, const Counter& counter) const;
  void advance(std::uint64_t field, std::uint64_t distance, Snapshot& world) const;

  std::map<Address, Counter> counters_;
  std::vector<std::size_t> first_sizes_;  // of the encoded states
  ProcessSet growing_;
  std::uint32_t readings_ = 0;
  std::uint64_t clock_readings_ = 0;
  bool reads_clock_ = false;
  Time first_time_ = 0;
  Time last_time_ = 0;
};

}  // namespace parley::faults::campaign
