// Conditions of a campaign's runs: scenes, narrow links, clocks that drift; and all scenarios of a pair of twins.
#include <gtest/gtest.h>
#include <set>
#include <string>

#include "checker/campaign/moves/twins_scenarios.hpp"
#include "checker/campaign/run_campaign.hpp"
#include "checker/explore/explore.hpp"
#include "protocols/consensus/raft/raft.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"

namespace parley::faults::of_conditions {
namespace {

using raft::Protocol;

CampaignOptions with_conditions(std::uint64_t runs) {
  CampaignOptions options;
  options.runs = runs;
  options.faulty = 1;
  options.strategies = {"crash", "power_loss", "full_disk", "bit_rot"};
  options.restarts = 2;
  options.network.loss = true;
  options.scenes = options.narrow_links = options.clock_drift = true;
  options.max_steps = 1'000;
  options.healthy_steps = 6'000;
  return options;
}

TEST(Conditions, FindNothingWrongWithRaft) {
  const CampaignResult result = run_campaign<Protocol>(with_conditions(450), raft::Config{});
  EXPECT_FALSE(result.finding) << result.finding->property << " in run " << result.finding->run;
  EXPECT_GT(result.coverage.schedule_runs[static_cast<std::size_t>(ScheduleKind::kScenes)], 50U);
  EXPECT_GT(result.coverage.schedule_runs[static_cast<std::size_t>(ScheduleKind::kNarrowLinks)], 5U);
  EXPECT_GT(result.coverage.drifting_runs, 30U);
}

TEST(Conditions, MakeRunsThatEqualTheWorld) {
  expect_equals_world<Protocol>(with_conditions(0), raft::Config{}, 40);
}

CampaignOptions all_twins(std::uint64_t runs) {
  CampaignOptions options;
  options.runs = runs;
  options.faulty = 1;
  options.twins_scenes = 2;
  options.guided = false;
  return options;
}

TEST(TwinsScenarios, AreAllDifferentAndAsManyAsSaid) {
  const CampaignOptions options = all_twins(1'000);
  const SwarmSpace space = swarm_space<Protocol>(options, raft::Config{});
  const TwinsScenarios scenarios(space);
  ASSERT_EQ(scenarios.count(), 3U * 4U * 4U) << "a twin of three; two others on either side, twice";
  std::set<std::string> seen;
  for (std::uint64_t run = 0; run < scenarios.count(); ++run) {
    const TwinsScenario scenario = scenarios.choose(run);
    std::string name = to_text(scenario.twin);
    for (const ProcessSet& side : scenario.sides) name += to_text(side);
    EXPECT_TRUE(seen.insert(name).second) << name;
  }
}

TEST(TwinsScenarios, ASampleHasEveryTwin) {
  const CampaignOptions options = all_twins(8);  // every sixth of 48 would have one of three
  const SwarmSpace space = swarm_space<Protocol>(options, raft::Config{});
  ProcessSet twins;
  for (std::uint64_t run = 0; run < 8; ++run) twins.insert(TwinsScenarios(space).choose(run).twin);
  EXPECT_EQ(twins.size(), 3U);
}

TEST(TwinsScenarios, TellTheTwinWhomEachCopyHears) {
  const TwinsScenario scenario{ProcessId{1}, {ProcessSet{ProcessId{2}}}};
  EXPECT_EQ(deal_of(scenario, 0, 3), (std::vector<std::uint64_t>{0, 1}));
  EXPECT_EQ(deal_of(scenario, 1, 3), (std::vector<std::uint64_t>{0, 0}));
}

// Raft does not stand liars: a twin votes twice.
TEST(TwinsScenarios, BreakRaftAndReplay) {
  const raft::Config config;
  const CampaignResult result = run_campaign<Protocol>(all_twins(48), config);
  EXPECT_EQ(result.scenarios, 48U);
  ASSERT_TRUE(result.finding);
  expect_replays<Protocol>(*result.finding, config);
}

}  // namespace
}  // namespace parley::faults::of_conditions
