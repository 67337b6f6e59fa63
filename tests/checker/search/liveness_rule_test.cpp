#include "checker/campaign/monitors/liveness_rule.hpp"

#include <gtest/gtest.h>
#include <vector>

namespace parley::faults::campaign {
namespace {

TEST(LivenessRule, ProofsComeFirstThenBoundsThenLimits) {
  const std::vector<std::pair<ProgressSoFar, Liveness>> rows{
      {{}, Liveness::kKeepRunning},
      {{.is_open = false, .is_quiet = true}, Liveness::kSatisfied},
      {{.is_open = false, .is_cyclic = true, .is_out_of_steps = true}, Liveness::kSatisfied},
      {{.is_open = false, .is_past_declared_bound = true}, Liveness::kOverdue},
      {{.is_quiet = true, .has_declared_bound = true}, Liveness::kDeadlock},
      {{.is_cyclic = true, .is_past_declared_bound = true}, Liveness::kCycle},
      {{.client_starves = true}, Liveness::kStarved},
      {{.is_past_derived_bound = true, .is_out_of_time = true, .is_out_of_steps = true}, Liveness::kStall},
      {{.is_out_of_time = true, .is_out_of_steps = true}, Liveness::kBeyondTime},
      {{.has_declared_bound = true, .is_backing_off = true}, Liveness::kKeepRunning},
      {{.is_out_of_steps = true}, Liveness::kTooSlow},
      {{.is_out_of_steps = true, .has_declared_bound = true}, Liveness::kWithinBound},
      {{.is_out_of_steps = true, .is_backing_off = true}, Liveness::kBackingOff},
  };
  for (std::size_t row = 0; row < rows.size(); ++row) EXPECT_EQ(classify(rows[row].first), rows[row].second) << row;
}

}  // namespace
}  // namespace parley::faults::campaign
