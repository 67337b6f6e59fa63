// Finds the clocks and the integers of correct processes that move one way only in a stalled run, and lets them leap.
#pragma once

#include <map>

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

struct Counter {
  std::uint64_t field = 0;  // the same in all processes, and in all elements of a table
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  std::uint64_t most = 0;    // of its type
  std::uint64_t stride = 0;  // a leap by a multiple of it lands on a value that the run would reach
  std::uint32_t rises = 0;
  std::uint32_t falls = 0;
  std::uint32_t changed_at = 0;  // a reading

  std::uint64_t passed() const { return rises > 0 ? last - first : first - last; }
  // From `first`; 0 if `value` lies behind it.
  std::uint64_t distance_to(std::uint64_t value) const {
    return rises > 0 ? value - std::min(value, first) : first - std::min(value, first);
  }
  std::uint64_t after(std::uint64_t distance) const { return rises > 0 ? first + distance : first - distance; }
};

class Counters {
 public:
  static constexpr std::uint64_t kClock = 0;  // a field
  using Destination = FunctionRef<std::uint64_t(const Counter&)>;

  // At several points of one run without progress.
  void read(const Execution& run);

  std::map<std::uint64_t, std::vector<Counter>> by_field() const;
  // The protocol's parameters, the timeouts, and then the integers that have not changed.
  std::vector<std::uint64_t> constants() const;
  std::uint32_t first_step() const { return first_step_; }
  std::uint32_t steps() const { return last_step_ - first_step_; }

  // REQUIRES: `world` is that of the first reading.
  void move(std::uint64_t field, Destination destination, Snapshot& world) const;
  // Calls `visit` with each counter of a field other than kClock, and its value in `world`.
  void look_at(std::uint64_t field, const Snapshot& world,
               FunctionRef<void(const Counter&, std::uint64_t)> visit) const;

 private:
  using Address = std::pair<std::uint32_t, std::uint64_t>;  // a process and a place in its state or timers, or kClock

  void note(const Address& address, std::uint64_t field, std::uint64_t value, std::uint64_t most);
  void read_clocks(const Execution& run);
  const Counter* find_steady(const Address& address, std::uint64_t field) const;

  std::map<Address, Counter> counters_;
  std::vector<std::uint64_t> parameters_;
  Timeouts timeouts_{};
  std::vector<std::size_t> first_sizes_;  // of the encoded states
  ProcessSet growing_;
  std::uint32_t readings_ = 0;
  std::uint64_t clock_readings_ = 0;
  bool reads_clock_ = false;
  std::uint32_t first_step_ = 0;
  std::uint32_t last_step_ = 0;
};

}  // namespace parley::faults::campaign
