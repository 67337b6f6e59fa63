// Colourings of cycles over links: every schedule of a small one, and seeded runs beside what the studies compute.
#include <cmath>
#include <gtest/gtest.h>

#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

VerbResult coloured(const std::vector<std::string>& settings) {
  return carry_out(&ProtocolEntry::simulate, "cycle_colouring.json", settings)[0];
}

// 4 rounds from names of 32 bits to 6 colours, and 3 more.
TEST(CycleColouring, ThreeColoursTakeAsManyRoundsWhateverTheLength) {
  for (const char* n : {"n=3", "n=64", "n=1000"}) {
    const VerbResult result = coloured({n, "runs=20"});
    EXPECT_EQ(verdict_on(result, "proper"), Verdict::kHolds) << n;
    EXPECT_EQ(verdict_on(result, "termination"), Verdict::kHolds) << n;
    EXPECT_EQ(result.intervals.at("rounds").mean, 7) << n;
  }
  EXPECT_EQ(verdict_on(coloured({"n=1000", "runs=20", "parameters/missing_rounds=1"}), "proper"), Verdict::kViolated);
}

TEST(CycleColouring, OneRoundLeavesThePublishedShareOfEdges) {
  const VerbResult result = coloured({"n=1000", "parameters/algorithm=one_round", "runs=400"});
  const experiment::Interval& share = result.intervals.at("monochromatic");
  const double error = share.deviation / std::sqrt(400);
  EXPECT_NEAR(share.mean, 94835.0 / 393216, 4 * error);
  EXPECT_LT(error, 0.001);
}

TEST(CycleColouring, ARoundLessIsOneTooFew) {
  const VerbResult result = carry_out(&ProtocolEntry::explore, "cycle_colouring.json",
                                      {"n=3", "explore/parameters/missing_rounds=1", "explore/parameters/bits=5"})[0];
  EXPECT_EQ(verdict_on(result, "proper"), Verdict::kViolated);
}

TEST(CycleColouring, HoldsInEveryScheduleOfThree) {
  const VerbResult result =
      carry_out(&ProtocolEntry::explore, "cycle_colouring.json", {"n=3", "explore/parameters/bits=4"})[0];
  for (const PropertyVerdict& verdict : result.verdicts)
    EXPECT_EQ(verdict.verdict, Verdict::kHolds) << verdict.property << " " << verdict.note;
}

}  // namespace
}  // namespace parley::cli
