// Runs that go on for ever: found when they are fair and violate an `eventually` property, and not otherwise.
#include <gtest/gtest.h>
#include <sstream>

#include "checker/explore/explore.hpp"
#include "net/world/replay.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"
#include "tests/checker/explore/courier.hpp"
#include "tests/checker/explore/impatient.hpp"

namespace parley::explore {
namespace {

constexpr std::uint64_t kAll = 1'000'000;

ExploreOptions looking_at_endless_runs() {
  ExploreOptions options;
  options.liveness_states = kAll;
  return options;
}

PropertyReport caught(const courier::Config& config, const ExploreOptions& options = looking_at_endless_runs()) {
  return explore<courier::Protocol>(config, options).properties[courier::Problem::kCaught];
}

// The trace as a file would have it, carried out in the world.
world::ReplayResult replayed(const world::Trace& trace, const courier::Config& config) {
  std::stringstream file;
  file << world::header_to_json(trace) << '\n';
  for (const world::TraceStep& step : trace.steps) file << world::step_to_json(step) << '\n';
  return world::replay<courier::Protocol>(world::parse_trace(file, "lasso"), config);
}

TEST(Liveness, ABallThatIsCountedIsCaught) {
  const ExploreResult result = explore<courier::Protocol>({}, looking_at_endless_runs());
  EXPECT_EQ(result.properties[0].verdict, Verdict::kHolds);
  EXPECT_TRUE(result.liveness.complete);
  EXPECT_EQ(result.liveness.states, result.states);
  EXPECT_EQ(result.liveness.cycles, 0U);
}

TEST(Liveness, AForgottenCountLetsItFlyForEver) {
  courier::Config config;
  config.counts = false;
  const PropertyReport report = caught(config);
  EXPECT_EQ(report.verdict, Verdict::kViolated);
  ASSERT_TRUE(report.trace && report.trace->loop_from);
  EXPECT_EQ(*report.trace->loop_from, 2U);  // the two first steps
  EXPECT_EQ(report.trace->steps.size(), 4U);
  const world::ReplayResult again = replayed(*report.trace, config);
  EXPECT_TRUE(again.agrees()) << again.explanation;
  EXPECT_EQ(again.starved, 0U);
  EXPECT_TRUE(again.unfulfilled.contains(courier::Problem::kCaught));
}

// Without the search for endless runs nothing comes to an end, and nothing is known.
TEST(Liveness, EndsAloneDoNotDecide) {
  courier::Config config;
  config.counts = false;
  EXPECT_EQ(caught(config, {}).verdict, Verdict::kUnknown);
}

// Where every run ends, no graph is needed to know it; where one may not, those that end decide nothing.
TEST(Liveness, LeftOutItHoldsOnlyWhereAllRunsEnd) {
  courier::Config config;
  EXPECT_EQ(caught(config, {}).verdict, Verdict::kHolds);
  config.counts = false;
  config.calls_stop = true;  // all runs that end fulfil it
  for (const std::uint64_t states : {0U, 1U}) {
    ExploreOptions options;
    options.liveness_states = states;
    const ExploreResult result = explore<courier::Protocol>(config, options);
    EXPECT_EQ(result.properties[0].verdict, Verdict::kUnknown);
    EXPECT_EQ(result.liveness.incomplete, states == 0 ? "not asked for" : "too many states");
  }
}

TEST(Liveness, InterruptedItLeavesThePropertyOpen) {
  courier::Config config;
  config.counts = false;
  config.calls_stop = true;
  const ExploreOptions options = looking_at_endless_runs();
  ExploreResult result = explore<courier::Protocol>(config, options);
  ASSERT_EQ(result.properties[0].verdict, Verdict::kHolds);
  LivenessResult stopped;
  stopped.outcome = Outcome::kStopped;
  add_liveness(result, wants_liveness(result, options), stopped);
  EXPECT_EQ(result.properties[0].verdict, Verdict::kUnknown);
}

TEST(Liveness, AFairNetworkDeliversTheStop) {
  courier::Config config;
  config.counts = false;
  config.calls_stop = true;
  EXPECT_EQ(caught(config).verdict, Verdict::kHolds);
}

// With one message that may be lost, the ball flies on while the stop is never delivered.
TEST(Liveness, ALossHoldsTheStopUp) {
  courier::Config config;
  config.counts = false;
  config.calls_stop = true;
  ExploreOptions options;
  options.losses = 1;
  ProtocolMachine<courier::Protocol> machine(config, options);
  CollapseOptions collapse;
  collapse.losses = 1;
  Collapse system(machine, collapse);
  const LivenessResult found = find_lassos(system, PropertySet::of(0), {});
  ASSERT_TRUE(found.lassos[0].has_value());
  EXPECT_EQ(check_lasso(system, *found.lassos[0], 0), LassoFault::kNone);
  Reconstruction<courier::Protocol> run(machine, system);
  const std::size_t stem = run.follow(*found.lassos[0]);
  world::Trace trace = trace_of<courier::Protocol>("caught", run.take_steps(), {});
  trace.loop_from = stem;
  const world::ReplayResult again = replayed(trace, config);
  EXPECT_TRUE(again.agrees()) << again.explanation;
  EXPECT_EQ(again.starved, 1U);
}

TEST(Liveness, AStepThatChangesNothingIsARunForEver) {
  courier::Config config;
  config.mutters = true;  // the ball is caught; only muttering goes on
  EXPECT_EQ(caught(config).verdict, Verdict::kHolds);
  config.patience = 100;
  config.counts = false;
  const PropertyReport report = caught(config);
  EXPECT_EQ(report.verdict, Verdict::kViolated);
  EXPECT_TRUE(replayed(*report.trace, config).agrees());
}

TEST(Liveness, ALiarCannotHoldTheMessagesOfOthersUp) {
  courier::Config config;
  config.n = 3;
  ExploreOptions options = looking_at_endless_runs();
  options.byzantine = {ProcessId{2}};  // pokes as often as it likes
  const ExploreResult result = explore<courier::Protocol>(config, options);
  EXPECT_GT(result.liveness.cycles, 0U);
  EXPECT_EQ(result.properties[0].verdict, Verdict::kHolds);
  config.counts = false;
  EXPECT_EQ(caught(config, options).verdict, Verdict::kViolated);
}

TEST(Liveness, WhatABudgetForbidsIsNotJudged) {
  courier::Config config;
  config.counts = false;
  config.has_bell = true;
  EXPECT_EQ(caught(config).verdict, Verdict::kUnknown);
  ExploreOptions options = looking_at_endless_runs();
  options.timer_firings = 1;
  EXPECT_EQ(caught(config, options).verdict, Verdict::kHolds);
}

TEST(Liveness, ALimitLeavesItUnknown) {
  courier::Config config;
  config.counts = false;
  ExploreOptions options;
  options.liveness_states = 1;
  const ExploreResult result = explore<courier::Protocol>(config, options);
  EXPECT_EQ(result.properties[0].verdict, Verdict::kUnknown);
  EXPECT_FALSE(result.liveness.incomplete.empty());
}

TEST(Liveness, ReductionsKeepTheVerdicts) {
  for (const bool counts : {false, true}) {
    courier::Config config;
    config.n = 3;
    config.counts = counts;
    ExploreOptions options = looking_at_endless_runs();
    options.byzantine = {ProcessId{2}};
    for (const bool symmetry : {false, true}) {
      options.symmetry = symmetry;
      options.reduction = !symmetry;
      EXPECT_EQ(caught(config, options).verdict, counts ? Verdict::kHolds : Verdict::kViolated);
    }
  }
}

TEST(Liveness, BrachaIsNotBlamed) {
  bracha::Config config;
  config.sender = ProcessId{3};
  ExploreOptions options = looking_at_endless_runs();
  options.byzantine = {ProcessId{3}};
  options.values = {1};
  for (const unsigned bits : {0U, 1U, 2U, 3U}) {
    options.symmetry = options.reduction = (bits & 1) != 0;
    options.liveness_states = (bits & 2) != 0 ? kAll : 0;  // it is as well known without
    const ExploreResult result = explore<bracha::Protocol>(config, options);
    EXPECT_TRUE(result.liveness.complete);
    for (const PropertyReport& report : result.properties)
      EXPECT_EQ(report.verdict, Verdict::kHolds) << report.property.name;
  }
}

TEST(Replay, RefusesLoopsThatAreNone) {
  courier::Config config;
  config.counts = false;
  world::Trace trace = *caught(config).trace;
  trace.steps.pop_back();
  EXPECT_EQ(replayed(trace, config).divergence, world::Divergence::kLoop);  // does not lead back
  trace.loop_from = 99;
  EXPECT_EQ(replayed(trace, config).divergence, world::Divergence::kLoop);  // has no steps
}

// --- eventual synchrony ---

PropertyReport heard(const impatient::Config& config, Synchrony synchrony) {
  ExploreOptions options = looking_at_endless_runs();
  options.timer_firings = ExploreOptions::kUnlimited;
  options.synchrony = synchrony;
  return explore<impatient::Protocol>(config, options).properties[0];
}

TEST(EventualSynchrony, OfProtocolsLetsMessagesOvertakeTheBell) {
  const PropertyReport never = heard({}, Synchrony::kNever);
  EXPECT_EQ(never.verdict, Verdict::kViolated);
  ASSERT_TRUE(never.trace && never.trace->loop_from);
  EXPECT_EQ(heard({}, Synchrony::kEventual).verdict, Verdict::kHolds);
}

TEST(EventualSynchrony, StillShowsWhoNeverListens) {
  impatient::Config config;
  config.deaf = true;
  const PropertyReport report = heard(config, Synchrony::kEventual);
  EXPECT_EQ(report.verdict, Verdict::kViolated);
  ASSERT_TRUE(report.trace && report.trace->loop_from);
}

// A ball is in flight at any time, so nothing says when the bell rings.
TEST(EventualSynchrony, DoesNotJudgeWhatIsNeverQuiet) {
  courier::Config config;
  config.counts = false;
  config.has_bell = true;
  ExploreOptions options = looking_at_endless_runs();
  options.timer_firings = ExploreOptions::kUnlimited;
  options.synchrony = Synchrony::kEventual;
  EXPECT_EQ(caught(config, options).verdict, Verdict::kUnknown);
}

}  // namespace
}  // namespace parley::explore
