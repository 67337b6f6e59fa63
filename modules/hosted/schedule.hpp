// The schedule within a step of a kept node (docs/hosted.md).
#pragma once

#include "modules/hosted/replayer.hpp"

namespace parley::hosted {

// A request's number has the schedule above these bits.
inline constexpr int kProcessBits = 32;

inline std::uint64_t without_schedule(std::uint64_t number) {
  return static_cast<std::uint32_t>(number);
}

// Whether the call's schedule can give another outcome than the default does.
bool schedule_matters(const Call& call, const Outcome& outcome);

// Gives a call the recorded or offered schedule. That follows the step's other choices, behind a label, so a trace
// without one means the default.
class StepSchedule {
 public:
  StepSchedule(KeptCall& kept, const Schema& schema);

  void record(const Outcome& outcome) const;

 private:
  const Call& call_;
  std::uint64_t word_ = 0;
  bool is_recorded_ = false;
};

}  // namespace parley::hosted
