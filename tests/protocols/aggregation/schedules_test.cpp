// Sums of hidden inputs in every schedule of small instances, with the server as liar; in campaigns; and in simulations
// with dropouts, where a regression comes to the same model as with inputs in the open.
#include <gtest/gtest.h>

#include "checker/explore/explore.hpp"
#include "protocols/aggregation/keyed_sum/keyed_sum.hpp"
#include "protocols/aggregation/masked_sum/masked_sum.hpp"
#include "protocols/aggregation/shamir_sum/shamir_sum.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"
#include "tests/simulated.hpp"

namespace parley::aggregation {
namespace {

Verdict verdict_of(const explore::ExploreResult& result, std::size_t property) {
  return result.properties[property].verdict;
}

void expect_all_hold(const explore::ExploreResult& result) {
  EXPECT_EQ(result.outcome, explore::Outcome::kExhausted);
  for (const explore::PropertyReport& report : result.properties)
    EXPECT_EQ(report.verdict, Verdict::kHolds) << report.property.name;
}

TEST(MaskedSumExploration, TheSumComesInEverySchedule) {
  const auto patient = explore::explore<masked_sum::Protocol>({.fixed_keys = true}, {});
  EXPECT_EQ(patient.states, 471U);
  expect_all_hold(patient);
  explore::ExploreOptions options;
  options.timer_firings = 1;  // the server goes on without who is slow, once
  const auto impatient = explore::explore<masked_sum::Protocol>({.fixed_keys = true}, options);
  EXPECT_EQ(impatient.states, 4'322U);
  expect_all_hold(impatient);
}

// The server names any members to anybody, and has whatever certificates it can make; alone, and with a user that signs
// what it likes.
explore::ExploreResult lied_to(const masked_sum::Config& config, const ProcessSet& liars) {
  explore::ExploreOptions options;
  options.byzantine = liars;
  return explore::explore<masked_sum::Protocol>(config, options);
}
const ProcessSet kServer{ProcessId{0}};
const ProcessSet kServerAndUser{ProcessId{0}, ProcessId{4}};

TEST(MaskedSumExploration, ALyingServerOpensOneSumOnly) {
  const auto alone = lied_to({.fixed_keys = true}, kServer);
  EXPECT_EQ(alone.states, 2'780U);
  const auto in_league = lied_to({.fixed_keys = true}, kServerAndUser);
  EXPECT_EQ(in_league.states, 474U);
  for (const auto& result : {alone, in_league}) {
    EXPECT_EQ(result.outcome, explore::Outcome::kExhausted);
    EXPECT_EQ(verdict_of(result, SecureSum::kOneSum), Verdict::kHolds);
    EXPECT_EQ(verdict_of(result, SecureSum::kFreshKeys), Verdict::kHolds);
  }
}

TEST(MaskedSumExploration, WithoutConsentOrWithTooLittleItOpensTwo) {
  const auto unasked = lied_to({.fixed_keys = true, .skip_consent = true}, kServer);
  EXPECT_EQ(verdict_of(unasked, SecureSum::kOneSum), Verdict::kViolated);
  const auto too_few = lied_to({.fixed_keys = true, .threshold = 2}, kServerAndUser);
  EXPECT_EQ(verdict_of(too_few, SecureSum::kOneSum), Verdict::kViolated);
}

TEST(ShamirSumExploration, TheSumComesInEverySchedule) {
  explore::ExploreOptions options;
  EXPECT_EQ(explore::explore<shamir_sum::Protocol>({.n = 3, .fixed_keys = true}, options).states, 424U);
  options.timer_firings = 1;  // whoever has lost its patience reports the shares it has, in any order
  const auto result = explore::explore<shamir_sum::Protocol>({.n = 3, .fixed_keys = true}, options);
  EXPECT_EQ(result.states, 1'869'749U);
  expect_all_hold(result);
}

// Wherever in a round somebody crashes, process 0 too, there is a sum once all are back, and in no round users open
// two. Nothing is said of runs that end with a process down: hence no verdict that `completion` holds.
template <class P>
void expect_returns(const typename P::Config& config, std::uint64_t states) {
  explore::ExploreOptions options;
  options.crashes = 1;
  options.restarts = 1;
  const auto result = explore::explore<P>(config, options);
  EXPECT_EQ(result.outcome, explore::Outcome::kExhausted);
  EXPECT_EQ(result.states, states);
  for (std::size_t index = 0; index < result.properties.size(); ++index)
    EXPECT_EQ(result.properties[index].verdict, index == SecureSum::kCompletion ? Verdict::kUnknown : Verdict::kHolds)
        << result.properties[index].property.name;
}

TEST(SumExploration, WhoCrashesAnywhereComesBack) {
  expect_returns<masked_sum::Protocol>({.n = 4, .t = 0, .fixed_keys = true}, 32'425);
  expect_returns<shamir_sum::Protocol>({.n = 3, .t = 1, .fixed_keys = true}, 4'084'704);
}

TEST(KeyedSumExploration, TheSumComesInEverySchedule) {
  const auto result = explore::explore<keyed_sum::Protocol>({.rounds = 2, .fixed_keys = true}, {});
  EXPECT_EQ(result.states, 1'819U);
  expect_all_hold(result);
}

TEST(KeyedSumExploration, AKeyThatIsUsedTwiceIsSeen) {
  const auto result = explore::explore<keyed_sum::Protocol>({.rounds = 2, .fixed_keys = true, .reuse_keys = true}, {});
  EXPECT_EQ(verdict_of(result, SecureSum::kFreshKeys), Verdict::kViolated);
}

template <class P>
void expect_nothing_found(const typename P::Config& config, std::uint64_t runs) {
  faults::CampaignOptions options;
  options.faulty = config.t;
  options.strategies = {"crash"};
  options.runs = runs;
  const auto result = faults::run_campaign<P>(options, config);
  EXPECT_FALSE(result.finding) << result.finding->property << " in run " << result.finding->run;
  EXPECT_GT(faults::counter(result, result.coverage.witnessed, "sums"), runs / 2);
}

TEST(SumCampaigns, DropoutsAreSurvived) {
  expect_nothing_found<masked_sum::Protocol>({.rounds = 2}, 100);
  expect_nothing_found<shamir_sum::Protocol>({.n = 5, .t = 2, .rounds = 3}, 300);
}

template <class P>
sim::RunResult run(const typename P::Config& config, std::vector<sim::Crash> crashes, std::uint64_t seed = 1) {
  sim::Options options;
  options.seed = seed;
  options.correct = ProcessSet::first(config.n);
  for (const sim::Crash& crash : crashes) options.correct.erase(crash.process);
  options.crashes = std::move(crashes);
  options.network.scheduler = sim::Scheduler::kEvents;
  options.network.latency = {sim::LatencyKind::kUniform, 1, 20};
  sim::RunResult result = test::simulated<P>(config, options);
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

// 20 users; one is gone from the start, one drops out between two steps of a round.
TEST(SumRuns, ARegressionOverHiddenModelsIsThatInTheOpen) {
  const auto masked = run<masked_sum::Protocol>({.n = 21, .t = 6, .rounds = 8, .length = 10, .regression = true},
                                                {{ProcessId{3}, 0, {}}, {ProcessId{8}, 130, {}}});
  EXPECT_GT(measure(masked, "accuracy"), 80);
  EXPECT_EQ(measure(masked, "accuracy"), measure(masked, "plain_accuracy"));
  const auto shared = run<shamir_sum::Protocol>({.n = 20, .t = 6, .rounds = 8, .length = 10, .regression = true},
                                                {{ProcessId{3}, 0, {}}, {ProcessId{8}, 130, {}}});
  EXPECT_GT(measure(shared, "accuracy"), 80);
  EXPECT_EQ(measure(shared, "accuracy"), measure(shared, "plain_accuracy"));
  const auto keyed = run<keyed_sum::Protocol>({.n = 21, .rounds = 8, .length = 10, .regression = true}, {});
  EXPECT_GT(measure(keyed, "accuracy"), 80);
  EXPECT_EQ(measure(keyed, "accuracy"), measure(keyed, "plain_accuracy"));
}

// A user that was away learns what it has missed, and takes part again. When process 0 was, others have waited for it.
TEST(SumRuns, WhoComesBackLearnsAllSums) {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    sim::Options options;
    options.seed = seed;
    options.correct = ProcessSet::first(5);
    const ProcessId away{seed % 2 == 0 ? 0U : 4U};
    options.crashes = {{away, 20 + 5 * seed, 200 + 10 * seed}, {away, 700 + 5 * seed, 720 + 5 * seed}};
    options.network.scheduler = sim::Scheduler::kEvents;
    options.network.latency = {sim::LatencyKind::kUniform, 1, 20};
    const masked_sum::Config masked{.rounds = 5};
    const sim::RunResult one = test::simulated<masked_sum::Protocol>(masked, options);
    EXPECT_TRUE(one.broken.empty() && one.unfulfilled.empty()) << seed;
    const shamir_sum::Config shamir{.n = 5, .t = 1, .rounds = 5};
    const sim::RunResult other = test::simulated<shamir_sum::Protocol>(shamir, options);
    EXPECT_TRUE(other.broken.empty() && other.unfulfilled.empty()) << seed;
  }
}

}  // namespace
}  // namespace parley::aggregation
