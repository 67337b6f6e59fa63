// The library as release 0.1.0 documented it, by its include paths. Never adapt this file to a change of Parley.
#include <gtest/gtest.h>

#include "checker/explore/explore.hpp"
#include "faults/campaign/campaign.hpp"
#include "faults/campaign/generators.hpp"
#include "faults/mixed.hpp"
#include "gpu/batcher.hpp"
#include "net/sim/simulation.hpp"
#include "net/world/step.hpp"
#include "net/world/world.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"

namespace parley::user_of_0_1 {

using bracha::Protocol;

TEST(Api01, GeneratorsDrawTrials) {
  EXPECT_TRUE(rc::check([] {
    const auto config = *faults::generate::instance<Protocol>({}, 7);
    faults::CampaignOptions options;
    options.faulty = config.t;
    const auto trial = *faults::generate::trial<Protocol>(config, options);
    RC_ASSERT(faults::carry_out<Protocol>(config, trial).violated().empty());
  }));
}

TEST(Api01, ACampaignFindsOnlyALowQuorum) {
  bracha::Config config;
  faults::CampaignOptions options;
  options.faulty = 1;
  options.runs = 2000;
  EXPECT_FALSE(faults::run_campaign<Protocol>(options, config).finding);
  config.delivery_quorum = 1;
  EXPECT_TRUE(faults::run_campaign<Protocol>(options, config).finding);
}

TEST(Api01, TheExplorerGivesATrace) {
  bracha::Config config;
  config.delivery_quorum = 1;
  explore::ExploreOptions options;
  options.byzantine = {ProcessId{3}};
  options.limits.max_states = 10'000;
  const explore::ExploreResult result = explore::explore<Protocol>(config, options);
  EXPECT_TRUE(std::ranges::any_of(result.properties, [](const explore::PropertyReport& report) {
    return report.verdict == Verdict::kViolated && report.trace && !report.trace->steps.empty();
  }));
}

TEST(Api01, ASimulationRepeats) {
  const faults::MixedConfig<Protocol> config(bracha::Config{});
  sim::Options options;
  options.network.scheduler = sim::Scheduler::kEvents;
  options.network.latency = {sim::LatencyKind::kUniform, 1, 20};
  options.correct = ProcessSet::first(4);
  const auto run = [&] { return sim::Simulation<faults::Mixed<Protocol>>(config, options).run(); };
  EXPECT_GT(run().counters.steps, 20U);
  EXPECT_EQ(run().trace_hash.low, run().trace_hash.low);
}

TEST(Api01, AWorldRunsToItsEnd) {
  const bracha::Config config;
  world::World<Protocol> world(config, ProcessSet::first(4));
  for (auto events = world.enabled(); !events.empty(); events = world.enabled()) world.apply(events.front());
  EXPECT_TRUE(world.monitor().broken().empty());
  EXPECT_TRUE(world.monitor().unfulfilled().empty());
  EXPECT_EQ(world.local(ProcessId{1}).state.delivered, config.value);
}

TEST(Api01, AStepperCallsOneHandler) {
  const bracha::Config config;
  world::Stepper<Protocol> stepper(config);
  world::LocalState<Protocol> local;
  Choices choices;
  stepper.start(ProcessId{1}, local, choices);
  EXPECT_FALSE(stepper.deliver(ProcessId{1}, local, config.sender, bracha::Initial{9}, choices).empty());
  EXPECT_EQ(local.state.echoed, 9U);
}

TEST(Api01, ABatcherWaitsForItsDeadline) {
  gpu::Batcher<int> votes(256, 2'000);
  EXPECT_FALSE(votes.add(7, 0));
  EXPECT_EQ(votes.deadline(), 2'000U);
  EXPECT_EQ(votes.poll(2'000), std::vector<int>{7});
}

}  // namespace parley::user_of_0_1
