// The protocol in every schedule of a small instance, in campaigns, and in simulations with stragglers, where a
// regression comes to the model of the full gradient, or near it.
#include <gtest/gtest.h>

#include "checker/explore/explore.hpp"
#include "protocols/aggregation/coded_gradient/coded_gradient.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"
#include "tests/simulated.hpp"

namespace parley::coded_gradient {
namespace {

TEST(CodedGradientExploration, EverySetOfAnswersInEveryOrder) {
  explore::ExploreOptions options;
  options.crashes = 1;
  options.restarts = 1;
  const auto result = explore::explore<Protocol>({.rounds = 2}, options);
  EXPECT_EQ(result.outcome, explore::Outcome::kExhausted);
  EXPECT_EQ(result.states, 91'206U);
  for (const auto& report : result.properties) EXPECT_EQ(report.verdict, Verdict::kHolds) << report.property.name;
}

faults::CampaignResult campaign(const Config& config, std::vector<std::string> strategies) {
  faults::CampaignOptions options;
  options.faulty = config.t;
  options.strategies = std::move(strategies);
  options.runs = 200;
  return faults::run_campaign<Protocol>(options, config);
}

TEST(CodedGradientCampaigns, StragglersAndCrashesAreSurvivedAndLiesAreNot) {
  const Config config{.n = 8, .t = 2, .rounds = 3, .design = DesignKind::kFano, .degree = 0};
  const auto slow = campaign(config, {"crash", "delay", "mute"});
  EXPECT_FALSE(slow.finding) << slow.finding->property << " in run " << slow.finding->run;
  EXPECT_GT(faults::counter(slow, slow.coverage.witnessed, "steps"), 100U);
  const auto lying = campaign(config, {"protocol"});
  ASSERT_TRUE(lying.finding);
  faults::expect_replays<Protocol>(*lying.finding, config);
}

sim::RunResult run(const Config& config, std::vector<sim::Crash> crashes, std::vector<sim::Pause> pauses) {
  sim::Options options;
  options.correct = ProcessSet::first(config.n);
  for (const sim::Crash& crash : crashes)
    if (crash.process != kServer) options.correct.erase(crash.process);
  options.crashes = std::move(crashes);
  options.pauses = std::move(pauses);
  options.network.scheduler = sim::Scheduler::kEvents;
  options.network.latency = {sim::LatencyKind::kUniform, 1, 20};
  sim::RunResult result = test::simulated<Protocol>(config, options);
  EXPECT_TRUE(result.broken.empty());
  EXPECT_TRUE(result.unfulfilled.empty());
  return result;
}

double measure(const sim::RunResult& result, std::string_view name) {
  for (const auto& [key, value] : result.measures)
    if (key == name) return value;
  ADD_FAILURE() << "no measure " << name;
  return -1;
}

TEST(CodedGradientRuns, ARegressionInSpiteOfStragglers) {
  Config config{.n = 21, .t = 3, .rounds = 50, .length = 10, .regression = true, .degree = 4};
  const std::vector<sim::Crash> crashes{{ProcessId{5}, 100, {}}, {ProcessId{9}, 700, {}}};
  const std::vector<sim::Pause> pauses{{ProcessId{14}, 200, 600}};
  const auto exact = run(config, crashes, pauses);
  EXPECT_GT(measure(exact, "accuracy"), 80);
  EXPECT_EQ(measure(exact, "accuracy"), measure(exact, "plain_accuracy"));
  config.parts = 2;
  const auto halved = run(config, crashes, pauses);
  EXPECT_GT(measure(halved, "error"), 0);
  EXPECT_GT(measure(halved, "accuracy"), measure(halved, "plain_accuracy") - 2);
}

// The server's model is durable, and a worker that comes back asks for its task.
TEST(CodedGradientRuns, EverybodyMayComeBack) {
  const Config config{.n = 5, .t = 1, .rounds = 20};
  std::vector<sim::Crash> crashes;
  for (std::uint32_t id = 0; id < config.n; ++id) crashes.push_back({ProcessId{id}, 50 + 60 * id, 80 + 60 * id});
  EXPECT_EQ(measure(run(config, crashes, {}), "taken"), 20);
}

}  // namespace
}  // namespace parley::coded_gradient
