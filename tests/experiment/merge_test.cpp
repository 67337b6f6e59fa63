// How results merge, and when a campaign has had too few runs.
#include "experiment/merge.hpp"

#include <gtest/gtest.h>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"

namespace parley::cli {
namespace {

PropertyVerdict holding(Strength strength) {
  return {.property = "p", .verdict = Verdict::kHolds, .strength = strength};
}

// In either order.
void expect_merged(const PropertyVerdict& one, const PropertyVerdict& other, MergedParts parts, Verdict verdict,
                   std::optional<Strength> strength) {
  for (const bool is_swapped : {false, true}) {
    VerbResult all;
    merge_verdict(is_swapped ? other : one, parts, all);
    EXPECT_EQ(merge_verdict(is_swapped ? one : other, parts, all).verdict, verdict);
    EXPECT_EQ(strength_of(all), strength);
  }
}

TEST(MergedResults, APassIsAsStrongAsItsWeakestPart) {
  for (const MergedParts parts : {MergedParts::kClaims, MergedParts::kSamples})
    expect_merged(holding(Strength::kProved), holding(Strength::kBounded), parts, Verdict::kHolds, Strength::kBounded);
}

TEST(MergedResults, OnlyASampleMayLeaveAPropertyUntested) {
  const PropertyVerdict untested = unknown_verdict("p", VerdictReason::kNeverTested, "");
  const PropertyVerdict holds = holding(Strength::kSampled);
  expect_merged(holds, untested, MergedParts::kSamples, Verdict::kHolds, Strength::kSampled);
  expect_merged(holds, untested, MergedParts::kClaims, Verdict::kUnknown, {});
  expect_merged(holds, {"p", Verdict::kUnknown}, MergedParts::kSamples, Verdict::kUnknown, {});
}

TEST(MergedResults, AFaultOfSomePointsIsNeitherOffNorSimplyOn) {
  VerbResult all;
  for (const bool has_loss : {false, true, true}) {
    world::Scope scope{{{"delays", "delays"}}, {{"crashes", "crashes"}}, {}};
    scope.fault("loss", has_loss, "loss", "loss");
    VerbResult point;
    add_scope(scope, point);
    merge_verdicts(point, "", all);
  }
  EXPECT_EQ(scope_lines(all), (std::vector<std::string>{"faults on: delays; loss (varies)", "faults off: crashes"}));
}

TEST(DefaultCampaigns, NeedFiftyRunsUnlessThereAreNoMore) {
  const auto status = [](double runs, const char* ending) {
    VerbResult result;
    result.verdicts = {holding(Strength::kSampled)};
    result.metrics["runs"] = runs;
    add_scope({{}, {}, {{ending, ""}}}, result);
    require_enough_runs(result);
    return exit_status(result);
  };
  EXPECT_EQ(status(49, "effort"), kExitUndecided);
  EXPECT_EQ(status(49, "cpu"), kExitUndecided);
  EXPECT_EQ(status(50, "effort"), kExitHolds);
  EXPECT_EQ(status(9, "budget"), kExitHolds);
}

}  // namespace
}  // namespace parley::cli
