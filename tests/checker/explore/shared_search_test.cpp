// Several processes that share a search find what one finds: here threads with an exchange among themselves.
#include <gtest/gtest.h>

#include "checker/explore/explore.hpp"
#include "checker/explore/model_system.hpp"
#include "checker/explore/plain/two_phase_commit.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"
#include "protocols/consensus/paxos/paxos.hpp"
#include "tests/checker/explore/thread_peers.hpp"

namespace parley::explore {
namespace {

// A crash within a step is one step of the search, and two of its trace.
std::size_t depth_of(const world::Trace& trace) {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < trace.steps.size(); ++at)
    depth += at > 0 && trace.steps[at - 1].cut != 0 && trace.steps[at].kind == world::EventKind::kCrash ? 0U : 1U;
  return depth;
}

template <Process P>
void expect_same(const typename P::Config& config, const ExploreOptions& options) {
  const ExploreResult alone = explore<P>(config, options);
  for (const unsigned size : {2U, 3U}) {
    SCOPED_TRACE(size);
    const std::vector<ExploreResult> found = share(size, [&](Peers* peers) {
      ExploreOptions shared = options;
      shared.limits.peers = peers;
      return explore<P>(config, shared);
    });
    for (const ExploreResult& result : found) {
      EXPECT_EQ(result.outcome, alone.outcome);
      for (std::size_t index = 0; index < alone.properties.size(); ++index) {
        EXPECT_EQ(result.properties[index].verdict, alone.properties[index].verdict);
        ASSERT_EQ(result.properties[index].trace.has_value(), alone.properties[index].trace.has_value());
        // Of runs of as many steps of the search, one may hold more deliveries that were taken at once.
        if (!alone.properties[index].trace || options.partial_order) continue;
        EXPECT_EQ(depth_of(*result.properties[index].trace), depth_of(*alone.properties[index].trace));
      }
      if (alone.outcome != Outcome::kExhausted) continue;  // stopped somewhere within a level
      EXPECT_EQ(result.states, alone.states);
      EXPECT_EQ(result.transitions, alone.transitions);
      EXPECT_EQ(result.depth, alone.depth);
      EXPECT_EQ(result.ends, alone.ends);
      EXPECT_EQ(result.cuts, alone.cuts);
    }
  }
}

TEST(SharedSearches, OfBrachaFindWhatOneProcessFinds) {
  bracha::Config config;
  config.sender = ProcessId{3};
  ExploreOptions options;
  options.byzantine.insert(ProcessId{3});
  options.values = {1};
  expect_same<bracha::Protocol>(config, options);
  options.symmetry = true;
  options.reduction = true;
  options.partial_order = true;
  expect_same<bracha::Protocol>(config, options);
  config.echo_quorum = 2;
  config.delivery_quorum = 2;
  options.values = {0, 1};
  expect_same<bracha::Protocol>(config, options);  // violated
}

TEST(SharedSearches, GiveUpSymmetryTogether) {
  paxos::Config config;
  config.proposers = 2;
  config.max_round = 1;
  ExploreOptions options;
  options.crashes = 1;
  options.symmetry = true;
  options.limits.max_depth = 9;
  expect_same<paxos::Protocol>(config, options);
}

TEST(SharedSearches, OfPlainModelsFindWhatOneProcessFinds) {
  const std::vector<SearchResult> found = share(3, [](Peers* peers) {
    ModelSystem system(plain::TwoPhaseCommit{6, 6});
    Limits limits;
    limits.peers = peers;
    return search(system, Engine::kBreadthFirst, limits);
  });
  for (const SearchResult& result : found) EXPECT_EQ(result.states, 50'816U);
}

TEST(SharedSearches, EndTogetherAtALimit) {
  const std::vector<SearchResult> found = share(2, [](Peers* peers) {
    ModelSystem system(plain::TwoPhaseCommit{6, 6});
    Limits limits;
    limits.peers = peers;
    limits.max_states = 10'000;
    return search(system, Engine::kBreadthFirst, limits);
  });
  for (const SearchResult& result : found) {
    EXPECT_EQ(result.outcome, Outcome::kMaxStates);
    EXPECT_EQ(result.states, found.front().states);
    EXPECT_LT(result.states, 50'816U);
  }
}

}  // namespace
}  // namespace parley::explore
