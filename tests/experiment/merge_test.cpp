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
void expect_merged(const PropertyVerdict& one, const PropertyVerdict& other, experiment::MergedParts parts,
                   Verdict verdict, std::optional<Strength> strength) {
  for (const bool is_swapped : {false, true}) {
    VerbResult all;
    experiment::merge_verdict(is_swapped ? other : one, parts, all);
    EXPECT_EQ(experiment::merge_verdict(is_swapped ? one : other, parts, all).verdict, verdict);
    EXPECT_EQ(experiment::strength_of(all), strength);
  }
}

TEST(MergedResults, APassIsAsStrongAsItsWeakestPart) {
  for (const experiment::MergedParts parts : {experiment::MergedParts::kClaims, experiment::MergedParts::kSamples})
    expect_merged(holding(Strength::kProved), holding(Strength::kBounded), parts, Verdict::kHolds, Strength::kBounded);
}

TEST(MergedResults, OnlyASampleMayLeaveAPropertyUntested) {
  const PropertyVerdict untested = experiment::unknown_verdict("p", experiment::VerdictReason::kNeverTested, "");
  const PropertyVerdict holds = holding(Strength::kSampled);
  expect_merged(holds, untested, experiment::MergedParts::kSamples, Verdict::kHolds, Strength::kSampled);
  expect_merged(holds, untested, experiment::MergedParts::kClaims, Verdict::kUnknown, {});
  expect_merged(holds, {"p", Verdict::kUnknown}, experiment::MergedParts::kSamples, Verdict::kUnknown, {});
}

TEST(MergedResults, AFaultOfSomePointsIsNeitherOffNorSimplyOn) {
  VerbResult all;
  for (const bool has_loss : {false, true, true}) {
    world::Scope scope{{{"delays", "delays"}}, {{"crashes", "crashes"}}, {}};
    scope.fault("loss", has_loss, "loss", "loss");
    VerbResult point;
    experiment::add_scope(scope, point);
    experiment::merge_verdicts(point, "", all);
  }
  EXPECT_EQ(experiment::scope_lines(all),
            (std::vector<std::string>{"faults on: delays; loss (varies)", "faults off: crashes"}));
}

TEST(DefaultCampaigns, NeedFiftyRunsUnlessThereAreNoMore) {
  const auto status = [](double runs, const char* ending) {
    VerbResult result;
    result.verdicts = {holding(Strength::kSampled)};
    result.metrics["runs"] = runs;
    experiment::add_scope({{}, {}, {{ending, ""}}}, result);
    experiment::require_enough_runs(result);
    return experiment::exit_status(result);
  };
  EXPECT_EQ(status(49, "effort"), experiment::kExitUndecided);
  EXPECT_EQ(status(49, "cpu"), experiment::kExitUndecided);
  EXPECT_EQ(status(50, "effort"), experiment::kExitHolds);
  EXPECT_EQ(status(9, "budget"), experiment::kExitHolds);
}

}  // namespace
}  // namespace parley::cli
