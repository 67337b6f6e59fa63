// The summary on a terminal does not say "holds" of a campaign that a finding cut short.
#include <gtest/gtest.h>

#include "explain/views/trace_text.hpp"

namespace parley::cli {
namespace {

TEST(Summary, SaysSoFarBesideAFinding) {
  VerbResult result;
  result.verb = "attack";
  result.verdicts = {{"agreement", Verdict::kHolds, 0, "not broken in 4 runs"}};
  result.verdicts[0].reason = VerdictReason::kSampled;
  EXPECT_TRUE(summary_text(result).starts_with("holds")) << summary_text(result);
  result.metrics["first_violation_run"] = 3;
  EXPECT_TRUE(summary_text(result).starts_with("so far")) << summary_text(result);
  result.points = nlohmann::json::array({{{"metrics", std::exchange(result.metrics, {})}}});
  EXPECT_TRUE(summary_text(result).starts_with("so far")) << "nor has a point of a sweep gone on";
  result.verdicts = {{"delivery", Verdict::kHolds, 0, "in 4 of 4 runs"}};
  EXPECT_TRUE(summary_text(result).starts_with("holds")) << "one witness is enough";
}

}  // namespace
}  // namespace parley::cli
