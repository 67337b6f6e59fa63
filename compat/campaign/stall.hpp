// Epochs that also wait for the timers of faulty processes, and a search for repeated states.
#pragma once

#include <unordered_set>

#include "checker/campaign/monitors/epochs.hpp"

namespace parley::faults::campaign {

class Stall : public Epochs {
 public:
  using Epochs::Epochs;

  // Returns whether an epoch has ended.
  bool end_round(const Snapshot& world);
  // At the end of an epoch. Leaves out the Byzantine processes.
  void look_for_cycle(const Execution& run);

  // Epochs at whose end a timer was armed.
  std::uint64_t timeouts() const { return timeouts_; }
  bool is_cyclic() const { return repeats_ >= kLeastRepeats; }

 private:
  static constexpr std::uint32_t kLeastRepeats = 8;

  std::uint64_t timeouts_ = 0;
  std::unordered_set<std::uint64_t> states_;
  std::uint32_t repeats_ = 0;
};

}  // namespace parley::faults::campaign
