// What a campaign without a finding says about the length of its runs.
#include <gtest/gtest.h>

#include "verbs/attack/attack_gaps.hpp"

namespace parley::cli {
namespace {

std::string last_gap(std::uint64_t longest_run) {
  faults::CampaignResult found;
  found.runs = 1000;
  found.coverage.steps = 500'000;
  found.coverage.timers = 1;
  found.coverage.longest_run = longest_run;
  VerbResult result;
  verbs::add_gaps(found, modules::FoundProbe{}, result);
  return result.lines.back();
}

TEST(Gaps, SuggestCappingTheBackoffOnlyAfterAnUnusuallyLongRun) {
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "no run went beyond step 5000;", last_gap(5000));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "100 times the mean; if timeouts back off", last_gap(50'000));
}

}  // namespace
}  // namespace parley::cli
