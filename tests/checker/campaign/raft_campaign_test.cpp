// Campaigns on Raft: crashes and restarts, a lossy network, clocks that drift. At
// most one server crashes for good; what it answered before that counts.
#include <gtest/gtest.h>

#include "checker/campaign/run_campaign.hpp"
#include "checker/explore/explore.hpp"
#include "protocols/consensus/raft/raft.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"

namespace parley::faults::of_raft {
namespace {

using raft::Protocol;

CampaignOptions crash_options(std::uint64_t runs) {
  CampaignOptions options;
  options.runs = runs;
  options.faulty = 1;
  options.strategies = {"crash", "power_loss"};
  options.restarts = 4;
  options.network.loss = true;
  options.network.duplication = true;
  options.max_steps = 1'500;
  options.healthy_steps = 6'000;
  return options;
}

TEST(RaftCampaign, finds_nothing_with_crashes_and_losses) {
  const CampaignResult result = run_campaign<Protocol>(crash_options(600), raft::Config{});
  EXPECT_FALSE(result.finding) << result.finding->property << " in run " << result.finding->run;
  EXPECT_GT(result.coverage.crashes, 100U);
  EXPECT_GT(result.coverage.restarts, 100U);
  EXPECT_GT(result.coverage.timers, 1'000U);
  EXPECT_GT(counter(result, result.coverage.witnessed, "response"), 300U);
}

TEST(RaftCampaign, a_vote_quorum_too_small_elects_two_leaders) {
  raft::Config config;
  config.vote_quorum = 1;
  CampaignOptions options = crash_options(600);
  options.properties = {"election_safety"};
  const CampaignResult result = run_campaign<Protocol>(options, config);
  ASSERT_TRUE(result.finding);
  EXPECT_LE(result.finding->events, 12U);
  expect_replays<Protocol>(*result.finding, config);
}

TEST(RaftCampaign, a_commit_quorum_too_small_loses_what_was_answered) {
  raft::Config config;
  config.commit_quorum = 1;
  CampaignOptions options = crash_options(2'000);
  const CampaignResult result = run_campaign<Protocol>(options, config);
  ASSERT_TRUE(result.finding);
  EXPECT_LT(result.finding->events, result.finding->recorded_events);
  expect_replays<Protocol>(*result.finding, config);
}

// A single run may take long: the end is asked for within it, and what was given up has no verdict.
TEST(RaftCampaign, a_run_is_given_up_within) {
  const std::vector<CampaignInstance> instances = instances_of(crash_options(1), erase_config<Protocol>({}));
  const CampaignInstance& instance = instances.front();
  campaign::Execution run(instance.config, instance.space, instance.judged);
  int asked = 0;
  Cutoff cutoff([&asked] { return ++asked == 2; });
  run.observe({.cutoff = &cutoff});
  for (std::uint64_t number = 0; number < 100 && asked < 2; ++number) play_run(run, number);
  EXPECT_EQ(asked, 2);
  EXPECT_TRUE(run.is_cut_off());
  const std::uint64_t steps = run.coverage().steps;
  EXPECT_TRUE(play_run(run, 0).outcome.violated().empty());
  EXPECT_EQ(run.coverage().steps, steps) << "no process starts after the cutoff";
}

TEST(RaftCampaign, every_run_equals_the_world) {
  expect_equals_world<Protocol>(crash_options(0), raft::Config{}, 40);
}

}  // namespace
}  // namespace parley::faults::of_raft
