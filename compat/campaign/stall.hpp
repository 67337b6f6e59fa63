// Measures a stretch of a healthy phase without progress in epochs, not steps. An epoch ends once every message that
// was in flight at its start has arrived, and every timer that was armed then has fired, been set again or cancelled.
// So no amount of traffic makes a run look stalled while a timeout is still to come.
#pragma once

#include <unordered_set>

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

class Stall {
 public:
  explicit Stall(const Snapshot& world) : begin_(world.steps), epoch_begin_(world.steps), period_begin_(world.steps) {}

  // Returns whether an epoch has ended.
  bool end_round(const Snapshot& world);
  // Frequent polls can use up any number of steps before a long timeout ends. So once in `period` rounds, timers that
  // nobody has set for half that time are brought forward together. Returns whether any was.
  bool skip_idle_time(Snapshot& world, std::uint64_t period);
  // At the end of an epoch. Leaves out the Byzantine processes.
  void look_for_cycle(const Execution& run);

  std::uint64_t steps(const Snapshot& world) const { return world.steps - begin_; }
  std::uint64_t rounds() const { return rounds_; }
  std::uint64_t epochs() const { return epochs_; }
  // Epochs at whose end a timer was armed.
  std::uint64_t timeouts() const { return timeouts_; }
  bool is_cyclic() const { return repeats_ >= kLeastRepeats; }

 private:
  static constexpr std::uint32_t kLeastRepeats = 8;

  std::uint32_t begin_;
  std::uint32_t epoch_begin_;
  std::uint32_t period_begin_;
  Time epoch_time_ = 0;
  std::uint64_t rounds_ = 0;
  std::uint64_t epochs_ = 0;
  std::uint64_t timeouts_ = 0;
  std::unordered_set<std::uint64_t> states_;
  std::uint32_t repeats_ = 0;
};

}  // namespace parley::faults::campaign
