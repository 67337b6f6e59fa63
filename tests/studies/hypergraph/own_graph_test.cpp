// The payment study on a network that the user gives.
#include <gtest/gtest.h>

#include "studies/hypergraph/channel_network.hpp"
#include "studies/hypergraph/study.hpp"

namespace parley::hypergraph {
namespace {

TEST(OwnGraph, RoutersSkipSmallAndDisabledChannels) {
  for (const Router router : {Router::shortest_path, Router::retries, Router::balance_aware, Router::max_flow}) {
    for (const FundedChannel& direct : {FundedChannel{0, 2, 10}, FundedChannel{0, 2, 1000, true}}) {
      EXPECT_TRUE(ChannelNetwork(3, {direct, {0, 1, 100}, {1, 2, 100}}).pay(router, 0, {0, 2, 50}).paid);
      ChannelNetwork alone(3, std::vector{direct});
      EXPECT_TRUE(alone.pay(router, 0, {2, 0, 5}).paid);
      EXPECT_FALSE(alone.pay(router, 0, {0, 2, direct.a_disabled ? 1U : 50U}).paid);
    }
  }
}

// The max-flow min-cut theorem, by trying every cut.
TEST(OwnGraph, TheLargestFlowIsTheSmallestCutOfEnabledDirections) {
  constexpr std::uint32_t kUsers = 7;
  Rng rng(1);
  for (int round = 0; round < 2000; ++round) {
    std::vector<FundedChannel> channels;
    for (std::uint32_t a = 0; a < kUsers; ++a)
      for (std::uint32_t b = 0; b < a; ++b)
        if (rng.chance(0.6)) channels.push_back({a, b, 2 + 2 * rng.below(3), rng.chance(0.4), rng.chance(0.4)});
    std::uint64_t least = UINT64_MAX;
    for (std::uint32_t side = 1; side < 1U << kUsers; side += 4) {  // with user 0 and without user 1
      std::uint64_t cut = 0;
      for (const FundedChannel& one : channels) {
        const bool has_a = (side >> one.a & 1) != 0;
        if (has_a != ((side >> one.b & 1) != 0) && !(has_a ? one.a_disabled : one.b_disabled)) cut += one.capacity / 2;
      }
      least = std::min(least, cut);
    }
    ChannelNetwork network(kUsers, channels);
    ASSERT_FALSE(network.pay(Router::max_flow, 0, {0, 1, least + 1}).paid) << round;
    ASSERT_TRUE(network.pay(Router::max_flow, 0, {0, 1, least}).paid) << round;
  }
}

// Two of a hundred users have funds, and twenty payments spread them to few others.
TEST(OwnGraph, UsersBringTheirOwnFundsAndThePaperIsNotAsked) {
  Parameters p;
  p.users = 100;
  p.channels = {{0, 1, 1'000'000}};
  p.batches = 1;
  p.payments = 20;
  p.amount_scales = {0.01};
  p.network_scales = {};
  const StudyFindings<Parameters> findings = Study::simulate(p, {});
  for (const auto& row : findings.tables.front().rows) EXPECT_LT(std::get<double>(row[2]), 25);
  for (const StudyVerdict& verdict : findings.verdicts) EXPECT_NE(verdict.property, "published_load");
}

}  // namespace
}  // namespace parley::hypergraph
