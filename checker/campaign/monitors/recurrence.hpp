// Watches whether a stalled run repeats itself exactly, and whether its timeouts still grow.
//
// States may grow without bound, so it looks only at a few epochs after each power of two.
#pragma once

#include <unordered_map>

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

// The healthy phase is a function of the timers and of what is hashed here.
std::uint64_t hash_without_timers(const Snapshot& world);

class Recurrence {
 public:
  // A timeout of `enough` ticks covers the delays and the lag between processes.
  Recurrence(Execution& run, std::uint64_t enough);

  void end_epoch();

  // The steps of one turn, once the run is certain to repeat them for ever; else 0.
  std::uint32_t cycle() const { return cycle_; }
  bool is_backing_off() const { return is_backing_off_; }

 private:
  bool is_looking() const;
  void look();
  void end_window();

  Execution& run_;
  std::uint64_t enough_;
  std::uint64_t epoch_ = 1;
  std::unordered_map<std::uint64_t, std::uint32_t> worlds_;  // the step, by hash
  Timeouts timeouts_{};
  std::uint32_t cycle_ = 0;
  bool is_backing_off_ = false;
};

}  // namespace parley::faults::campaign
