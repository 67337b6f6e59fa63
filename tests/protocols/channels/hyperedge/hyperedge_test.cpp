// One hyperedge: every schedule with a cheater among three, attacks that must fail, and those beyond the bound.
#include <gtest/gtest.h>

#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

using Settings = std::vector<std::string>;

Verdict loss(Verb verb, const Settings& settings) {
  return verdict_on(carry_out(verb, "hyperedge.json", settings)[0], "no_honest_loss");
}

Settings with_cheater(const std::string& more) {
  return {"n=3", "t=2", R"(faults={"byzantine": [{"process": 2, "strategies": []}]})", more};
}

// It forks its payment, consents, signs roots, withholds, and closes with whatever it has.
TEST(Hyperedge, ACheaterAmongThreeTakesNothing) {
  const VerbResult result = carry_out(&ProtocolEntry::explore, "hyperedge.json", with_cheater("seed=1"))[0];
  for (const char* property : {"conservation", "no_honest_loss", "payment"})
    EXPECT_EQ(verdict_on(result, property), Verdict::kHolds) << property;
}

TEST(Hyperedge, ACheaterTakesWhatIsNotGuarded) {
  Settings few = with_cheater("explore/parameters/quorum=2");
  few.emplace_back("beyond_resilience=true");
  EXPECT_EQ(loss(&ProtocolEntry::explore, few), Verdict::kViolated);
  EXPECT_EQ(loss(&ProtocolEntry::explore, with_cheater("explore/parameters/accepts_final=true")), Verdict::kViolated);
}

TEST(Hyperedge, AnOldRootIsAnswered) {
  Settings old{R"(faults={"byzantine": [{"process": 0, "strategies": [{"type": "protocol", "attack": "old_root"}]}]})",
               "parameters/payers=1"};
  EXPECT_EQ(loss(&ProtocolEntry::simulate, old), Verdict::kHolds);
  old.emplace_back("parameters/watches=false");
  EXPECT_EQ(loss(&ProtocolEntry::simulate, old), Verdict::kViolated);
}

TEST(Hyperedge, AForkBuysNothing) {
  EXPECT_EQ(loss(&ProtocolEntry::simulate, {}), Verdict::kHolds);
  EXPECT_EQ(loss(&ProtocolEntry::simulate, {"parameters/accepts_final=true"}), Verdict::kViolated);
  EXPECT_EQ(verdict_on(control_campaign("hyperedge.json", {}), "no_honest_loss"), Verdict::kHolds);
}

double success(const Settings& settings) {
  Settings all{"n=16",
               "t=5",
               "runs=5",
               "parameters/quorum=11",
               "parameters/payments=5",
               R"(faults={"byzantine": [{"process": 0, "strategies": [{"type": "mute"}]}]})"};
  all.insert(all.end(), settings.begin(), settings.end());
  const VerbResult result = carry_out(&ProtocolEntry::simulate, "hyperedge.json", all)[0];
  EXPECT_EQ(verdict_on(result, "no_honest_loss"), Verdict::kHolds);
  return result.metrics.at("success");
}

// Payments to the silent party are given up, the others are made.
TEST(Hyperedge, ASilentPartyStopsTheOthersOnlyIfItLeads) {
  EXPECT_GT(success({"parameters/patience_ticks=10000"}), 0.9);
  EXPECT_EQ(success({"parameters/has_leader=true"}), 0);
}

TEST(Hyperedge, AHundredPartiesPay) {
  const VerbResult result =
      carry_out(&ProtocolEntry::simulate, "hyperedge.json", {"n=100", "t=99", "faults={}", "runs=1"})[0];
  EXPECT_EQ(verdict_on(result, "settlement"), Verdict::kHolds);
  EXPECT_EQ(result.metrics.at("payments"), 300);
}

}  // namespace
}  // namespace parley::cli
