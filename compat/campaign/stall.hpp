// Epochs that also wait for the timers of faulty processes, and a search for repeated states.
#pragma once

#include <unordered_set>

#include "checker/campaign/monitors/epochs.hpp"

namespace parley::faults::campaign {

class Stall : public Epochs {
 public:
  explicit Stall(const Snapshot& world) : Epochs(world), period_begin_(world.steps) {}

  // Returns whether an epoch has ended.
  bool end_round(const Snapshot& world);
  // Frequent polls can use up any number of steps before a long timeout ends. So once in `period` rounds, timers that
  // nobody has set for half that time are brought forward together. Returns whether any was.
  bool skip_idle_time(Snapshot& world, std::uint64_t period);
  // At the end of an epoch. Leaves out the Byzantine processes.
  void look_for_cycle(const Execution& run);

  // Epochs at whose end a timer was armed.
  std::uint64_t timeouts() const { return timeouts_; }
  bool is_cyclic() const { return repeats_ >= kLeastRepeats; }

 private:
  static constexpr std::uint32_t kLeastRepeats = 8;

  std::uint32_t period_begin_;
  std::uint64_t timeouts_ = 0;
  std::unordered_set<std::uint64_t> states_;
  std::uint32_t repeats_ = 0;
};

}  // namespace parley::faults::campaign
