// What a campaign lets vary within one step of a hosted program, such as the order of its goroutines (docs/hosted.md).
#pragma once

#include "protocols/core/choices.hpp"

namespace parley::faults {

// Each includes those before it. The interface fixes the numbers.
enum class ScheduleLevel : std::uint8_t { kFixed, kSelects, kTables, kThreads, kHolds };

struct ScheduleOffer {
  const Choices* step = nullptr;  // to which it applies
  ScheduleLevel level = ScheduleLevel::kFixed;
  std::uint16_t seed = 0;
};

// Of this thread. It is no choice yet: the step records it only if it can make a difference there.
ScheduleOffer& schedule_offer();

}  // namespace parley::faults
