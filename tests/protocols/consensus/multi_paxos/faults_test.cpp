// Multi-decree Paxos in every schedule of small instances, with pinned counts, and in campaigns of crashes and losses.
#include <gtest/gtest.h>

#include "checker/campaign/run_campaign.hpp"
#include "checker/explore/explore.hpp"
#include "protocols/consensus/multi_paxos/multi_paxos.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"

namespace parley::multi_paxos {
namespace {

using explore::Engine;
using explore::ExploreOptions;
using explore::ExploreResult;
using problems::ReplicatedLog;

// Three servers whose clients put; each process may let one timer go off.
Config small(std::uint32_t clients, std::uint64_t max_round) {
  Config config;
  config.clients = clients;
  config.values = 1;
  config.calls = 1;
  config.max_round = max_round;
  return config;
}

ExploreOptions with(Engine engine, std::uint32_t crashes) {
  ExploreOptions options;
  options.engine = engine;
  options.timer_firings = 1;
  options.crashes = crashes;
  options.restarts = crashes;
  return options;
}

void expect_safe(const ExploreResult& result) {
  EXPECT_EQ(result.outcome, explore::Outcome::kExhausted);
  for (const explore::PropertyReport& report : result.properties) {
    if (report.property.kind != PropertyKind::kAlways) continue;
    EXPECT_EQ(report.verdict, Verdict::kHolds) << report.property.name;
  }
}

class MultiPaxosExploration : public ::testing::TestWithParam<Engine> {};

TEST_P(MultiPaxosExploration, OneOperationUnderOneLeader) {
  Config config = small(1, 1);
  config.candidates = 1;
  const ExploreResult result = explore::explore<Protocol>(config, with(GetParam(), 0));
  expect_safe(result);
  EXPECT_EQ(result.states, 47'964U);
  for (const std::size_t index : {ReplicatedLog::kLeader, ReplicatedLog::kApplication, ReplicatedLog::kResponse})
    EXPECT_EQ(result.properties[index].verdict, Verdict::kHolds);
}

TEST_P(MultiPaxosExploration, ElectionsWithACrashAndARestart) {
  const ExploreResult result = explore::explore<Protocol>(small(0, 1), with(GetParam(), 1));
  expect_safe(result);
  EXPECT_EQ(result.states, 370'345U);
}

INSTANTIATE_TEST_SUITE_P(Engines, MultiPaxosExploration, ::testing::Values(Engine::kBreadthFirst, Engine::kDepthFirst));

TEST(MultiPaxosReductions, OneOperationAmongThreeRivals) {
  ExploreOptions options = with(Engine::kBreadthFirst, 0);
  options.reduction = true;
  const ExploreResult result = explore::explore<Protocol>(small(1, 1), options);
  expect_safe(result);
  EXPECT_EQ(result.states, 421'671U);
}

Config three(std::uint32_t promises, std::uint32_t votes) {
  Config config;
  config.clients = 2;
  config.operations = 3;
  config.max_batch = 2;
  config.promise_quorum = promises;
  config.accept_quorum = votes;
  return config;
}

faults::CampaignOptions campaign_options(std::uint64_t runs) {
  faults::CampaignOptions options;
  options.runs = runs;
  options.faulty = 1;
  options.strategies = {"crash", "power_loss"};
  options.restarts = 4;
  options.network.loss = true;
  options.network.duplication = true;
  return options;
}

TEST(MultiPaxosCampaign, FindsNothingWithCrashesAndLosses) {
  const faults::CampaignResult result = faults::run_campaign<Protocol>(campaign_options(3'000), three(0, 0));
  EXPECT_FALSE(result.finding) << result.finding->property << " in run " << result.finding->run;
  EXPECT_GT(result.coverage.restarts, 500U);
  EXPECT_GT(faults::counter(result, result.coverage.witnessed, "response"), 2'000U);
}

TEST(MultiPaxosCampaign, FindsQuorumsThatDoNotMeet) {
  for (const Config& config : {three(1, 2), three(2, 1)}) {
    const faults::CampaignResult result = faults::run_campaign<Protocol>(campaign_options(3'000), config);
    ASSERT_TRUE(result.finding);
    faults::expect_replays<Protocol>(*result.finding, config);
  }
}

}  // namespace
}  // namespace parley::multi_paxos
