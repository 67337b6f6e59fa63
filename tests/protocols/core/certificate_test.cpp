// Stake, certificates and the symbolic coin.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "checker/campaign/model/swarm.hpp"
#include "net/sim/wire_size.hpp"
#include "protocols/consensus/common_subset/common_subset.hpp"

namespace parley {
namespace {

struct Weighted {
  std::uint32_t n = 4;
  Stake stake = {4, 3, 2, 1};
};

CoinShare vote_of(std::uint32_t signer, std::uint64_t round = 1) {
  return SignatureAccess::make(CommonCoinName{0, round}, {signer});
}

Weighted drawn_stake() {
  Weighted config{*rc::gen::inRange(1U, 8U), {}};
  for (std::uint32_t id = 0; id < config.n; ++id) config.stake.push_back(*rc::gen::inRange(1U, 30U));
  return config;
}

RC_GTEST_PROP(CoinShares, NoFaultySetHasEnoughAndTheOthersAlwaysDo, ()) {
  Weighted config{*rc::gen::resize(100, rc::gen::inRange(1U, 10U)), {}};
  for (std::uint32_t id = 0; id < config.n; ++id)
    config.stake.push_back(*rc::gen::inRange<std::uint64_t>(1, 30) << *rc::gen::element(0, 48, 50));
  const Committee committee = config;
  const std::uint64_t t = *rc::gen::element(committee.third() - 1, committee.total() / 32 * 15, committee.total() / 9);
  const CoinScheme scheme(config.stake.server_weights(), t);
  for (std::uint64_t bits = 0; bits >> config.n == 0; ++bits) {
    ProcessSet set;
    set.append_word(0, bits);
    std::uint32_t held = 0;
    set.for_each([&](ProcessId id) { held += scheme.held_by(id.value); });
    if (committee.weight(set) <= t) RC_ASSERT(held < scheme.threshold);
    if (committee.weight(set) >= committee.total() - t) RC_ASSERT(held >= scheme.threshold);
  }
}

TEST(Stake, LeadersFollowWeightsOfSixtyBits) {
  const Weighted config{2, {kMaxTotalStake / 4 * 3, kMaxTotalStake / 4 - 1}};
  std::uint32_t turns = 0;
  for (std::uint64_t turn = 0; turn < 1000; ++turn) turns += Committee(config).leader(turn).value;
  EXPECT_NEAR(turns, 250, 5);
}

TEST(Certificates, WeighDistinctServersOfOneStatement) {
  const Weighted config;
  CoinShares votes;
  EXPECT_FALSE(votes.proves(config, {0, 1}));
  for (const std::uint32_t id : {3U, 1U, 2U}) EXPECT_TRUE(votes.add(config, vote_of(id)));
  for (const CoinShare& bad : {vote_of(1), vote_of(0, 2), vote_of(4), vote_of(UINT32_MAX)}) {
    EXPECT_FALSE(votes.add(config, bad));
    CoinShares forged = votes;
    forged.votes.push_back(bad);
    EXPECT_EQ(forged.weight(config), 0U);
  }
  EXPECT_EQ(votes.weight(config), 6U);
  EXPECT_FALSE(votes.proves(config, {0, 1}));
  const CoinShares heavy{{vote_of(1), vote_of(0)}};
  EXPECT_TRUE(heavy.proves(config, {0, 1}));
  EXPECT_FALSE(heavy.proves(config, {0, 2}));
}

RC_GTEST_PROP(Committees, QuorumsShareMoreThanMayBeFaulty, ()) {
  const Weighted config = drawn_stake();
  const Committee committee = config;
  const auto t = static_cast<std::uint32_t>((committee.total() - 1) / 3);
  RC_ASSERT(!committee.validate(t).has_value());
  RC_ASSERT(committee.validate(t + 1)->beyond_resilience);
  RC_ASSERT(2 * committee.quorum() > committee.total() + t);
  RC_ASSERT(committee.quorum() + t <= committee.total());
}

RC_GTEST_PROP(Committees, ServersLeadAsOftenAsTheyWeigh, (std::uint32_t first)) {
  const Weighted config = drawn_stake();
  std::vector<std::uint32_t> turns(config.n);
  for (std::uint64_t turn = 0; turn < config.stake.total(); ++turn)
    ++turns[Committee(config).leader(first + turn).value];
  RC_ASSERT(std::ranges::equal(turns, config.stake.server_weights()));
}

TEST(FaultBudgets, AllowExactlyTheSetsThatWeighNoMore) {
  faults::SwarmSpace space;
  space.n = space.processes = 4;
  space.stake = {4, 3, 2, 1};
  space.options.faulty = 3;
  Rng rng(1);
  std::set<ProcessSet> drawn;
  for (int run = 0; run < 200; ++run) {
    ProcessSet set;
    for (const auto& fault : faults::draw_faults(rng, space).byzantine) set.insert(fault.process);
    drawn.insert(set);
  }
  const ProcessId heavy{1};
  const ProcessId middle{2};
  const ProcessId light{3};
  EXPECT_EQ(drawn, (std::set<ProcessSet>{{}, {heavy}, {middle}, {light}, {middle, light}}));
}

TEST(WireSize, AnAggregateHasOneStatementOneSignatureAndABitmap) {
  const auto size_of = [](const CoinShares& votes, bool aggregates) {
    return sim::wire_size(reflect::const_ref(votes), encode(votes).size(), 48, aggregates);
  };
  CoinShares votes{{vote_of(0)}};
  const std::size_t single = size_of(votes, true);
  for (std::uint32_t id = 1; id < 64; ++id) votes.votes.push_back(vote_of(id));
  EXPECT_EQ(size_of(votes, false), encode(votes).size() + 3072);
  EXPECT_EQ(size_of(votes, true), single + 8);
  votes.votes[7] = vote_of(7, 2);
  EXPECT_EQ(size_of(votes, true), size_of(votes, false));
}

std::optional<std::uint32_t> toss(std::uint64_t seed, std::uint64_t round, const CoinShares& shares) {
  Effects<common_subset::Protocol> effects;
  Choices choices;
  Context<common_subset::Protocol> context({0}, effects, choices);
  return toss_coin({.coin_seed = seed}, {0, round}, shares, context);
}

TEST(SymbolicCoin, StaysHiddenWithoutEnoughShares) {
  for (const CoinShare& second : {vote_of(0), vote_of(1, 2), vote_of(4)})
    EXPECT_FALSE(toss(0, 1, {{vote_of(0), second}}));
  EXPECT_FALSE(toss(0, 1, {{vote_of(0)}}));
  EXPECT_FALSE(toss(0, 2, {{vote_of(0), vote_of(1)}}));
}

TEST(SymbolicCoin, NeedsOneShareMoreThanTheFaultyStakeCanHold) {
  const Stake stake{30, 20, 30, 10, 10};
  EXPECT_EQ(coin_threshold(stake.server_weights(), 19), 2U);
  EXPECT_EQ(coin_threshold(stake.server_weights(), 33), 3U);
  EXPECT_EQ(servers_for_quorum(stake.server_weights(), 33), 4U);
}

TEST(SymbolicCoin, IsCommonAndFair) {
  std::uint32_t by_round = 0;
  std::uint32_t by_seed = 0;
  for (std::uint64_t k = 0; k < 1000; ++k) {
    const auto coin = toss(0, k, {{vote_of(0, k), vote_of(1, k)}});
    ASSERT_EQ(coin, toss(0, k, {{vote_of(2, k), vote_of(3, k)}}));
    by_round += coin.value() % 2;
    by_seed += toss(k, 1, {{vote_of(0), vote_of(1)}}).value() % 2;
  }
  EXPECT_NEAR(by_round, 500, 60);
  EXPECT_NEAR(by_seed, 500, 60);
}

}  // namespace
}  // namespace parley
