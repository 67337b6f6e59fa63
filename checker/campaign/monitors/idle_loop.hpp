// Heartbeats can use up any number of steps before a long timeout ends. If a healthy phase returns to a state, except
// that some timers have come nearer, then it repeats the same steps until one of those is due. Skipping whole turns of
// that loop leads to the state that playing them would lead to, so the run stays one that the fault model allows.
#pragma once

#include "checker/campaign/model/snapshot.hpp"

namespace parley::faults::campaign {

class IdleLoop {
 public:
  // After each round. Returns whether it has moved the time on.
  bool skip_turns(Snapshot& world);

 private:
  void mark(const Snapshot& world);
  bool is_sleeping(const ArmedTimer& armed) const { return armed.armed_at <= steps_; }
  bool has_returned(const Snapshot& world) const;

  std::uint64_t rounds_ = 0;
  // The marked state. It is replaced after each power of two of rounds, as in Brent's search for a cycle.
  std::uint32_t steps_ = 0;
  std::uint32_t draws_ = 0;
  Time time_ = kNever;
  std::uint64_t hash_ = 0;
  std::vector<ArmedTimer> timers_;
};

}  // namespace parley::faults::campaign
