// The failure detector: single steps, who is suspected in whole runs, and every schedule of a small instance.

#include <gtest/gtest.h>

#include "checker/campaign/run_campaign.hpp"
#include "checker/explore/explore.hpp"
#include "protocols/overlay/heartbeat/heartbeat.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"
#include "tests/lone.hpp"
#include "tests/said.hpp"

namespace parley::heartbeat {
namespace {

using problems::FailureDetector;
using testing::Lone;
using testing::outputs;
using testing::said;

constexpr ProcessId kP1{1}, kP2{2};

Config short_watch() {
  Config config;
  config.periods = 5;
  config.patience = 1;
  return config;
}

TEST(Heartbeat, WhoIsSilentForTooLongIsSuspectedAndTrustedAgainForLonger) {
  Config config = short_watch();
  config.periods = 100;
  Lone<Protocol> watcher(config, ProcessId{0});
  EXPECT_EQ(outputs<problems::Trusted>(watcher.receive(kP1, Alive{})).size(), 1U);
  EXPECT_TRUE(watcher.receive(kP1, Alive{}).empty());
  for (const std::size_t patience : {1U, 2U, 3U}) {
    for (std::size_t period = 0; period < patience; ++period)
      EXPECT_TRUE(outputs<problems::Suspected>(watcher.fire(PeriodDue{})).empty());
    EXPECT_EQ(outputs<problems::Suspected>(watcher.fire(PeriodDue{})).size(), 1U);
    EXPECT_TRUE(outputs<problems::Suspected>(watcher.fire(PeriodDue{})).empty()) << "once";
    EXPECT_EQ(outputs<problems::Trusted>(watcher.receive(kP1, Alive{})).size(), 1U);
  }
}

TEST(Heartbeat, AWatchEndsWhenAllHaveLeftOrAreSuspected) {
  Lone<Protocol> watcher(short_watch(), ProcessId{0});
  EXPECT_EQ(said<Alive>(watcher.first()).size(), 1U);
  watcher.receive(kP1, Alive{});
  watcher.receive(kP2, Alive{});
  for (int period = 2; period <= 5; ++period) {
    EXPECT_EQ(said<Alive>(watcher.fire(PeriodDue{})).size(), 1U);
    watcher.receive(kP1, Alive{});
  }
  const Effects<Protocol> leaves = watcher.fire(PeriodDue{});
  EXPECT_EQ(said<Leaving>(leaves).size(), 1U);
  EXPECT_TRUE(outputs<problems::WatchEnded>(leaves).empty()) << "process 1 is still there";
  EXPECT_EQ(outputs<problems::Released>(watcher.receive(kP1, Leaving{})).size(), 1U);
  EXPECT_TRUE(watcher.receive(kP1, Alive{}).empty()) << "overtaken";
  const Effects<Protocol> last = watcher.fire(PeriodDue{});
  EXPECT_TRUE(said<Leaving>(last).empty());
  EXPECT_EQ(outputs<problems::WatchEnded>(last).size(), 1U);
}

TEST(Heartbeat, CopiesAreSentForLinksThatLose) {
  Config config;
  config.copies = 3;
  EXPECT_EQ(said<Alive>(Lone<Protocol>(config, ProcessId{0}).first()).size(), 3U);
}

TEST(FailureDetectorMonitor, SeesEachViolation) {
  const auto after = [](std::initializer_list<std::pair<std::uint32_t, problems::FailureDetectorOutput>> outputs) {
    FailureDetector monitor = FailureDetector::of(3, ProcessSet{ProcessId{0}, ProcessId{1}});
    for (const auto& [who, output] : outputs) monitor.observe(ProcessId{who}, output);
    return monitor;
  };
  const problems::Trusted trusted{kP1};
  const problems::Suspected suspected{kP1};
  EXPECT_EQ(after({{0, trusted}, {0, suspected}, {0, trusted}}).broken(), PropertySet{});
  EXPECT_EQ(after({{0, suspected}}).broken(), PropertySet::of(FailureDetector::kConsistency));
  EXPECT_EQ(after({{0, trusted}, {0, trusted}}).broken(), PropertySet::of(FailureDetector::kConsistency));
  EXPECT_EQ(after({{1, trusted}}).broken(), PropertySet::of(FailureDetector::kConsistency)) << "itself";
  EXPECT_TRUE(after({{0, trusted}, {0, suspected}}).unfulfilled().contains(FailureDetector::kAccuracy));
  EXPECT_FALSE(after({{0, trusted}, {0, suspected}, {0, problems::Released{kP1}}})
                   .unfulfilled()
                   .contains(FailureDetector::kAccuracy));
  EXPECT_TRUE(after({{0, problems::WatchEnded{}}, {1, problems::WatchEnded{}}}).unfulfilled().empty());
}

TEST(HeartbeatExploration, OneSilencedTimerEach) {
  for (const explore::Engine engine : {explore::Engine::kBreadthFirst, explore::Engine::kDepthFirst}) {
    Config config;
    config.n = 3;
    config.periods = 1;
    explore::ExploreOptions options;
    options.engine = engine;
    options.timer_firings = 1;
    const explore::ExploreResult result = explore::explore<Protocol>(config, options);
    EXPECT_EQ(result.outcome, explore::Outcome::kExhausted);
    EXPECT_EQ(result.states, 272'129U);
    EXPECT_EQ(result.properties[FailureDetector::kConsistency].verdict, Verdict::kHolds);
    EXPECT_EQ(result.properties[FailureDetector::kTrust].verdict, Verdict::kHolds);
  }
}

// After the first steps the network is synchronous: nobody is suspected who did not crash, and everybody who did.
TEST(HeartbeatCampaign, TellsWhoHasCrashed) {
  faults::CampaignOptions options;
  options.runs = 1'000;
  options.faulty = 2;
  options.strategies = {"crash"};
  options.max_steps = 5;
  Config config;
  config.n = 5;
  config.t = 2;
  const faults::CampaignResult result = faults::run_campaign<Protocol>(options, config);
  EXPECT_FALSE(result.finding) << result.finding->property << " in run " << result.finding->run;
  EXPECT_EQ(faults::counter(result, result.coverage.witnessed, "trust"), options.runs);
}

}  // namespace
}  // namespace parley::heartbeat
