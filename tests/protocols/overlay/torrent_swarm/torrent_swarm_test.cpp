// A swarm over links: every schedule of a small one, liars, and what an observer finds out with and without the
// warm-up.
#include <gtest/gtest.h>

#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

using Settings = std::vector<std::string>;

VerbResult swarmed(Verb verb, const Settings& settings) {
  return carry_out(verb, "torrent_swarm.json", settings)[0];
}

TEST(TorrentSwarm, HoldsInEveryScheduleOfThree) {
  const VerbResult result =
      swarmed(&ProtocolEntry::explore, {"explore/parameters/obfuscated=0", "explore/parameters/cover=0"});
  for (const PropertyVerdict& verdict : result.verdicts)
    EXPECT_EQ(verdict.verdict, Verdict::kHolds) << verdict.property << " " << verdict.note;
}

TEST(TorrentSwarm, WithoutOthersChunksToBeginWithNobodyBegins) {
  const VerbResult result = swarmed(&ProtocolEntry::explore, {"explore/parameters/obfuscated=0"});
  EXPECT_EQ(verdict_on(result, "completeness"), Verdict::kViolated);
}

TEST(TorrentSwarm, OwnChunksWithoutCoverAreNoticed) {
  const VerbResult result = swarmed(&ProtocolEntry::explore, {"explore/parameters/ignores_cover=true"});
  EXPECT_EQ(verdict_on(result, "reserve"), Verdict::kViolated);
}

TEST(TorrentSwarm, OnlyWhoLooksAtContentsIsSafeFromLiars) {
  const Settings liar = {"attack/faulty=1", R"(properties=["integrity"])"};
  EXPECT_EQ(verdict_on(control_campaign("torrent_swarm.json", liar), "integrity"), Verdict::kHolds);
  Settings trusting = liar;
  trusting.emplace_back("parameters/trusts_contents=true");
  EXPECT_EQ(verdict_on(swarmed(&ProtocolEntry::attack, trusting), "integrity"), Verdict::kViolated);
}

// A neighbour drawn at random is right once in `degree` times.
TEST(TorrentSwarm, TheWarmUpHidesOwners) {
  const Settings swarm = {"n=30",
                          R"(topology={"type": "random_regular", "degree": 6, "connected": true})",
                          "parameters/chunks=10",
                          "parameters/cover=15",
                          "parameters/target=39",
                          "runs=3"};
  const VerbResult hidden = swarmed(&ProtocolEntry::simulate, swarm);
  EXPECT_EQ(verdict_on(hidden, "completeness"), Verdict::kHolds);
  EXPECT_LT(hidden.intervals.at("attributed").mean, 1.0 / 6);
  Settings plain = swarm;
  plain.emplace_back("parameters/warm_up=false");
  const VerbResult exposed = swarmed(&ProtocolEntry::simulate, plain);
  EXPECT_EQ(verdict_on(exposed, "completeness"), Verdict::kHolds);
  EXPECT_GT(exposed.intervals.at("attributed").mean, 2 * hidden.intervals.at("attributed").mean);
}

}  // namespace
}  // namespace parley::cli
