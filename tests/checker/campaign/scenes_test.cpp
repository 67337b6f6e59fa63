// Conditions of a campaign's runs: scenes, narrow links, clocks that drift; and all scenarios of a pair of twins.
#include "checker/campaign/schedules/scenes.hpp"

#include <gtest/gtest.h>
#include <set>
#include <string>

#include "compat/campaign/campaign.hpp"
#include "checker/campaign/schedules/crash_stages.hpp"
#include "checker/explore/explore.hpp"
#include "protocols/consensus/raft/raft.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"

namespace parley::faults::of_scenes {
namespace {

using raft::Protocol;

Flight flight(std::uint32_t from, std::uint32_t to, std::uint32_t kind) {
  return {0, 0, kind, from, to};
}

TEST(Scenes, StopWhatTheyCutUntilTheNextOneBegins) {
  Schedule schedule;
  schedule.kind = ScheduleKind::kScenes;
  schedule.scenes = {{Cut{{ProcessId{0}}, {ProcessId{1}}, false, 0b10}}, {Cut{{ProcessId{2}}, {ProcessId{0}}, true}}};
  FlightQueue queue;
  queue.reset(schedule);
  Rng rng(1);
  EXPECT_TRUE(queue.add(flight(0, 1, 1), 0, rng));
  EXPECT_FALSE(queue.add(flight(0, 1, 0), 0, rng)) << "of another kind";
  EXPECT_FALSE(queue.add(flight(1, 0, 1), 0, rng)) << "the other way";
  queue.next_scene();
  EXPECT_FALSE(queue.add(flight(0, 1, 1), 0, rng));
  EXPECT_TRUE(queue.add(flight(0, 2, 1), 0, rng)) << "both ways";
  queue.next_scene();
  EXPECT_FALSE(queue.add(flight(0, 2, 1), 0, rng)) << "all is well after the last";
}

TEST(NarrowLinks, LetTheOthersPassWhoIsSentMuch) {
  Schedule schedule;
  schedule.kind = ScheduleKind::kNarrowLinks;
  schedule.gap = 2;
  schedule.steps = 1'000;
  FlightQueue queue;
  queue.reset(schedule);
  Rng rng(1);
  for (std::uint32_t payload = 0; payload < 3; ++payload) queue.add({0, payload, 0, 0, 1}, 0, rng);
  queue.add({0, 3, 0, 0, 2}, 0, rng);
  std::vector<std::uint32_t> order;
  for (bool again = false; !queue.empty();) order.push_back(queue.take(0, rng, again).payload);
  EXPECT_EQ(order, (std::vector<std::uint32_t>{0, 3, 1, 2}));
}

TEST(FlightQueue, DeliversWhatWasWithheldLongAgo) {
  Schedule schedule;
  schedule.withhold_permille = 1'000;
  FlightQueue queue;
  queue.reset(schedule);
  Rng rng(1);
  queue.add({0, 7, 0, 0, 1}, 0, rng);
  schedule.withhold_permille = 0;
  schedule.overdue_permille = 1'000;
  queue.add({0, 8, 0, 0, 1}, 0, rng);
  bool again = false;
  EXPECT_EQ(queue.take(50, rng, again).payload, 7U);
  EXPECT_TRUE(queue.withheld().empty());
  EXPECT_EQ(queue.take(51, rng, again).payload, 8U);
}

TEST(FlightQueue, RepeatsWhatWasSaidBeforeToTheSameProcess) {
  Schedule schedule;
  schedule.echo_permille = 1'000;
  FlightQueue queue;
  queue.reset(schedule);
  Rng rng(1);
  bool again = false;
  queue.add({0, 5, 1, 0, 1}, 0, rng);
  queue.add({0, 6, 2, 0, 1}, 0, rng);
  EXPECT_FALSE(queue.empty());
  for (int step = 0; step < 2; ++step) queue.take(1, rng, again);  // neither has one like it before
  EXPECT_TRUE(queue.empty());
  queue.add({0, 7, 1, 2, 1}, 2, rng);
  EXPECT_EQ(queue.take(3, rng, again).payload, 5U) << "of the same kind, from another process";
  EXPECT_TRUE(again);
  EXPECT_EQ(queue.size(), 1U) << "what was due still is";
}

// Of processes 0 to 4, each of which takes the steps whose number ends like it, or five more.
std::vector<std::string> crashes_of(std::vector<Crashing> crashes) {
  CrashStages stages;
  stages.reset(crashes);
  std::vector<std::string> seen;
  for (std::uint32_t step = 9; step < 30; ++step) {
    const LastStep last{ProcessId{step % 5}, std::nullopt, true};
    stages.advance(
        step, [&](Crashing& crash) { return step >= crash.at_step && last.is_met_by(crash, 5); },
        [&](ProcessId who) { seen.push_back("down " + std::to_string(who.value) + " at " + std::to_string(step)); },
        [&](ProcessId who) { seen.push_back("up " + std::to_string(who.value) + " at " + std::to_string(step)); });
  }
  return seen;
}

TEST(CrashStages, BringBackSoonWhomeverACrashAfterAStepHits) {
  EXPECT_EQ(crashes_of({{ProcessId{0}, 12, 3, false, true}}), (std::vector<std::string>{"down 2 at 12", "up 2 at 15"}));
}

TEST(CrashStages, HitTheSameProcessInEveryRelapse) {
  Crashing crash{ProcessId{0}, 12, 1, false, true};
  crash.relapses = 2;
  EXPECT_EQ(crashes_of({crash}), (std::vector<std::string>{"down 2 at 12", "up 2 at 13", "down 2 at 17", "up 2 at 18",
                                                           "down 2 at 22", "up 2 at 23"}));
}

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
    Mix mix;
    scenarios.choose(run, mix);
    std::string name = to_text(*mix.schedule.twin);
    for (const ProcessSet& side : mix.schedule.sides) name += to_text(side);
    EXPECT_TRUE(seen.insert(name).second) << name;
  }
}

TEST(TwinsScenarios, ASampleHasEveryTwin) {
  const CampaignOptions options = all_twins(8);  // every sixth of 48 would have one of three
  const SwarmSpace space = swarm_space<Protocol>(options, raft::Config{});
  ProcessSet twins;
  for (std::uint64_t run = 0; run < 8; ++run) {
    Mix mix;
    TwinsScenarios(space).choose(run, mix);
    twins.insert(*mix.schedule.twin);
  }
  EXPECT_EQ(twins.size(), 3U);
}

TEST(TwinsScenarios, TellTheTwinWhomEachCopyHears) {
  Schedule schedule;
  schedule.twin = ProcessId{1};
  schedule.sides = {{ProcessId{2}}};
  EXPECT_EQ(deal_of(schedule, 0, 3), (std::vector<std::uint64_t>{0, 1}));
  EXPECT_EQ(deal_of(schedule, 1, 3), (std::vector<std::uint64_t>{0, 0}));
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
}  // namespace parley::faults::of_scenes
