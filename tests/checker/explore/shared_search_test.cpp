// Several processes that share a search find what one finds: here threads with an exchange among themselves.
#include <barrier>
#include <gtest/gtest.h>
#include <thread>

#include "checker/campaign/campaign.hpp"
#include "checker/explore/explore.hpp"
#include "checker/explore/model_system.hpp"
#include "checker/explore/plain/two_phase_commit.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"
#include "protocols/consensus/paxos/paxos.hpp"

namespace parley::explore {
namespace {

// What every rank has to say to every other one.
struct Mailboxes {
  explicit Mailboxes(unsigned size) : said(size), together(size) {}
  std::vector<std::vector<std::string>> said;  // by sender
  std::barrier<> together;
};

class ThreadPeers final : public Peers {
 public:
  ThreadPeers(Mailboxes& table, unsigned rank) : table_(table), rank_(rank) {}
  unsigned rank() const override { return rank_; }
  unsigned size() const override { return static_cast<unsigned>(table_.said.size()); }
  std::vector<std::string> exchange(const std::vector<std::string>& outgoing) override {
    table_.said[rank_] = outgoing;
    table_.together.arrive_and_wait();
    std::vector<std::string> incoming;
    for (const std::vector<std::string>& from : table_.said) incoming.push_back(from[rank_]);
    table_.together.arrive_and_wait();
    return incoming;
  }

 private:
  Mailboxes& table_;
  unsigned rank_;
};

// `search(peers)` on `size` ranks; what each found.
template <class Search>
auto share(unsigned size, const Search& search) {
  Mailboxes table(size);
  std::vector<decltype(search(std::declval<Peers*>()))> found(size);
  {
    std::vector<std::jthread> ranks;
    for (unsigned rank = 0; rank < size; ++rank)
      ranks.emplace_back([&, rank] {
        ThreadPeers peers(table, rank);
        found[rank] = search(&peers);
      });
  }
  return found;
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
        EXPECT_EQ(result.properties[index].trace->steps.size(), alone.properties[index].trace->steps.size());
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
