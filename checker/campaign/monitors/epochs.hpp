// Measures a stretch of a healthy phase without progress in epochs, not steps. An epoch ends once every message that
// was in flight at its start has arrived, and every timer of a correct process has fired, been set again or cancelled.
// So no amount of traffic makes a run look stalled while a timeout is still to come.
#pragma once

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

class Epochs {
 public:
  explicit Epochs(const Snapshot& world) : begin_(world.steps), epoch_begin_(world.steps) {}

  // Returns whether an epoch has ended.
  bool end_round(const Execution& run);

  std::uint64_t steps(const Snapshot& world) const { return world.steps - begin_; }
  std::uint64_t rounds() const { return rounds_; }
  std::uint64_t epochs() const { return epochs_; }
  // Of the present epoch.
  std::uint64_t epoch_steps(const Snapshot& world) const { return world.steps - epoch_begin_; }

 protected:
  // `oldest` is the first timer that an epoch must wait for; null if there is none.
  bool end_round(const Snapshot& world, const ArmedTimer* oldest);

 private:
  std::uint32_t begin_;
  std::uint32_t epoch_begin_;
  Time epoch_time_ = 0;
  std::uint64_t rounds_ = 0;
  std::uint64_t epochs_ = 0;
};

}  // namespace parley::faults::campaign
