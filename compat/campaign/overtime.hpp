// What a stalled healthy phase does before a liveness verdict. Frequent polls can use up its steps while a long timeout
// that would end the stall is still running, so timers that nobody resets are brought forward, in their order.
#pragma once

#include <cstdint>
#include <vector>

namespace parley::faults {

class Overtime {
 public:
  static constexpr std::uint32_t kMostSkips = 48;
  static constexpr std::uint32_t kMostPeriods = 64;

  // At the start of overtime and after each of its periods: whether another one follows. `dues` are the ticks of the
  // armed timers; those that have outlasted the whole period are moved towards `now`.
  bool goes_on(std::uint64_t now, const std::vector<std::uint64_t*>& dues);

 private:
  bool skip(std::uint64_t now, const std::vector<std::uint64_t*>& dues);

  std::vector<std::uint64_t> seen_;  // the dues at the start of the period, ascending
  std::uint64_t least_skip_ = 0;     // in ticks
  std::uint32_t skips_ = 0;
  std::uint32_t periods_ = 0;
  std::uint32_t periods_left_ = 2;
};

}  // namespace parley::faults
