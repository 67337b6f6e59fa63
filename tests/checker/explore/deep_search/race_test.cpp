// The random walks that race beside the exhaustive search.
#include <gtest/gtest.h>

#include "checker/explore/explore.hpp"
#include "net/world/replay.hpp"
#include "tests/checker/explore/deep_search/two_rounds.hpp"
#include "tests/checker/explore/thread_peers.hpp"

namespace parley::explore::deep_search {
namespace {

using two_rounds::Protocol;

constexpr Protocol::Config kForgetful{.keeps_lock = false};

ExploreOptions racing(std::uint64_t seed = 1) {
  ExploreOptions options;
  options.byzantine = {ProcessId{3}};
  options.timer_firings = 1;
  options.walks.seed = seed;
  options.race = {.max_walks = UINT64_MAX, .head_start = 0};
  options.limits.max_states = 5'000'000;
  return options;
}

// Returns the events as text.
std::string expect_disagreement(const ExploreResult& result) {
  EXPECT_EQ(result.outcome, Outcome::kViolation);
  EXPECT_EQ(result.properties[0].verdict, Verdict::kViolated);
  if (!result.properties[0].trace) return {};
  const world::Trace& trace = *result.properties[0].trace;
  const world::ReplayResult replayed = world::replay<Protocol>(trace, kForgetful);
  EXPECT_TRUE(replayed.agrees()) << replayed.explanation;
  EXPECT_LE(trace.steps.size(), result.race.found_steps);
  EXPECT_LE(trace.steps.size(), 26U);
  std::string events;
  for (const world::TraceStep& step : trace.steps) events += std::to_string(step.process) + step.text;
  return events;
}

TEST(Race, FindsAViolationBeyondTheSearchedDepth) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const ExploreResult result = explore<Protocol>(kForgetful, racing(seed));
    expect_disagreement(result);
    EXPECT_LT(result.depth, 10U);
  }
}

TEST(Race, FindsTheSameRunBesideEverySearch) {
  const std::string expected = expect_disagreement(explore<Protocol>(kForgetful, racing()));
  ExploreOptions options = racing();
  options.threads = 2;
  EXPECT_EQ(expect_disagreement(explore<Protocol>(kForgetful, options)), expected);
  options.partial_order = options.symmetry = true;
  EXPECT_EQ(expect_disagreement(explore<Protocol>(kForgetful, options)), expected);
  const auto on_rank = [](Peers* peers) {
    ExploreOptions shared = racing();
    shared.limits.peers = peers;
    return explore<Protocol>(kForgetful, shared);
  };
  EXPECT_EQ(expect_disagreement(share(2, on_rank).front()), expected);
}

TEST(Race, LeavesTheSearchOfACorrectProtocolAsItIs) {
  ExploreOptions options = racing();
  options.limits.max_states = 1'000'000;
  const ExploreResult raced = explore<Protocol>({}, options);
  options.race.max_walks = 0;
  const ExploreResult alone = explore<Protocol>({}, options);
  EXPECT_GT(raced.race.walks, 0U);
  EXPECT_EQ(alone.race.walks, 0U);
  EXPECT_EQ(raced.outcome, Outcome::kMaxStates);
  EXPECT_EQ(raced.states, alone.states);
  EXPECT_EQ(raced.locals, alone.locals);
}

TEST(Race, KeepsToTheBudgets) {
  ExploreOptions options = racing();
  options.limits.max_states = 1'000'000;
  options.timer_firings = 0;  // so there is no second round
  const ExploreResult result = explore<Protocol>(kForgetful, options);
  EXPECT_GT(result.race.walks, 0U);
  EXPECT_NE(result.properties[0].verdict, Verdict::kViolated);
}

TEST(Race, DoesNotBeginInSmallSearches) {
  ExploreOptions options = racing();
  options.race.head_start = RaceOptions().head_start;
  options.limits.max_states = 100'000;
  EXPECT_EQ(explore<Protocol>(kForgetful, options).race.walks, 0U);
}

}  // namespace
}  // namespace parley::explore::deep_search
