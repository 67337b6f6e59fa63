#include "checker/campaign/monitors/liveness_rule.hpp"

#include <gtest/gtest.h>
#include <vector>

namespace parley::faults::campaign {
namespace {

TEST(LivenessRule, FollowsItsTable) {
  constexpr Patience kPatience{.many_epochs = 1000, .least_epochs = 10, .many_steps = 5000};
  const std::vector<std::pair<ProgressSoFar, Liveness>> table{
      {{}, Liveness::kKeepRunning},
      {{.is_open = false, .is_quiet = true}, Liveness::kSatisfied},
      {{.is_open = false, .is_cyclic = true, .epochs = 1000, .is_out_of_budget = true}, Liveness::kSatisfied},
      {{.is_quiet = true}, Liveness::kDeadlock},
      {{.is_cyclic = true, .epochs = 2, .is_counting = true}, Liveness::kCycle},
      {{.client_starves = true}, Liveness::kStarved},
      {{.epochs = 999, .steps = 4999}, Liveness::kKeepRunning},
      {{.epochs = 1000}, Liveness::kStall},
      {{.epochs = 10, .steps = 5000}, Liveness::kStall},
      {{.epochs = 1000, .is_out_of_budget = true}, Liveness::kStall},
      {{.epochs = 9, .steps = 1'000'000}, Liveness::kKeepRunning},
      {{.epochs = 9, .steps = 1'000'000, .is_out_of_budget = true}, Liveness::kTooSlow},
      {{.epochs = 999, .steps = 4999, .is_out_of_budget = true}, Liveness::kTooSlow},
      {{.epochs = 1000, .steps = 4999, .is_counting = true}, Liveness::kKeepRunning},
      {{.epochs = 1000, .steps = 5000, .is_counting = true}, Liveness::kCounting},
      {{.epochs = 9, .steps = 5000, .is_counting = true}, Liveness::kKeepRunning},
      {{.is_counting = true, .is_out_of_budget = true}, Liveness::kCounting},
      {{.epochs = 1000, .steps = 5000, .is_backing_off = true}, Liveness::kKeepRunning},
      {{.epochs = 1000, .is_backing_off = true, .is_out_of_budget = true}, Liveness::kBackingOff},
  };
  for (std::size_t row = 0; row < table.size(); ++row)
    EXPECT_EQ(classify(table[row].first, kPatience), table[row].second) << "row " << row;
}

}  // namespace
}  // namespace parley::faults::campaign
