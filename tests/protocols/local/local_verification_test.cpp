// Verification with errors among the labels, over links: every labelling of an odd ring, errors within the promise and
// beyond it, and every schedule of a small graph.
#include <gtest/gtest.h>

#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

using Settings = std::vector<std::string>;

VerbResult verified(Verb verb, Settings settings) {
  settings.emplace_back(R"(topology={"type": "ring"})");
  return carry_out(verb, "local_verification.json", settings)[0];
}

// It has no two-colouring: some process must reject, whatever the labels.
TEST(LocalVerification, NoLabellingOfAnOddRingIsAccepted) {
  for (std::uint32_t bits = 0; bits < (1U << 7); ++bits) {
    std::string labels;
    for (std::uint32_t id = 0; id < 7; ++id) labels += ((bits >> id) & 1) != 0 ? '1' : '0';
    const VerbResult result = verified(
        &ProtocolEntry::simulate, {"n=7", "runs=1", "parameters/wrong=[]", "parameters/labels=\"" + labels + "\""});
    EXPECT_EQ(verdict_on(result, "soundness"), Verdict::kHolds) << labels;
  }
}

TEST(LocalVerification, ErrorsWithinThePromiseAreMended) {
  for (const char* claim : {"parameters/claim=bipartite", "parameters/claim=cycle_exists"})
    for (const char* wrong : {"parameters/wrong=[2]", "parameters/wrong=[0, 7]"}) {
      const VerbResult result = verified(&ProtocolEntry::simulate, {"n=14", claim, wrong});
      EXPECT_EQ(verdict_on(result, "completeness"), Verdict::kHolds) << claim << " " << wrong;
      EXPECT_EQ(result.intervals.at("rejecting").mean, 0) << claim << " " << wrong;
    }
}

TEST(LocalVerification, TwoErrorsInAViewAreTooMany) {
  const VerbResult result = verified(&ProtocolEntry::simulate, {"n=12", "parameters/wrong=[2, 3]"});
  EXPECT_GT(result.intervals.at("rejecting").mean, 0);
}

// A triangle, checked by each process at itself alone: all mend the labels, each in its own way.
TEST(LocalVerification, FewerHopsAreFooled) {
  const VerbResult result =
      verified(&ProtocolEntry::explore, {"n=3", "parameters/wrong=[]", "parameters/missing_hops=2"});
  EXPECT_EQ(verdict_on(result, "soundness"), Verdict::kViolated);
}

TEST(LocalVerification, HoldsInEveryScheduleOfThree) {
  const VerbResult result =
      verified(&ProtocolEntry::explore, {"n=3", "parameters/claim=cycle_exists", "parameters/wrong=[1]"});
  for (const PropertyVerdict& verdict : result.verdicts)
    EXPECT_EQ(verdict.verdict, Verdict::kHolds) << verdict.property << " " << verdict.note;
}

}  // namespace
}  // namespace parley::cli
