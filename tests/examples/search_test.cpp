// The search finds design flaws from end-to-end properties, within budgets that are counted in steps.
#include <gtest/gtest.h>

#include "checker/campaign/run_campaign.hpp"
#include "examples/flaws/bookkeeper/bookkeeper.hpp"
#include "examples/flaws/chain/chain.hpp"
#include "examples/flaws/fab/fab.hpp"
#include "examples/flaws/qbft/qbft.hpp"
#include "examples/flaws/raft_members/raft_members.hpp"
#include "examples/flaws/ripple/ripple.hpp"
#include "examples/flaws/two_phase/two_phase.hpp"
#include "examples/flaws/zyzzyva/zyzzyva.hpp"
#include "tests/sample_size.hpp"

namespace parley::faults {
namespace {

CampaignOptions gallery_options(std::uint32_t faulty, bool loses) {
  CampaignOptions options;
  options.runs = 100'000;
  options.faulty = faulty;
  options.network.loss = loses;
  options.properties = {"agreement"};
  return options;
}

template <Process P>
void expect_told_apart(CampaignOptions options, const typename P::Config& flawed, const typename P::Config& corrected) {
  const unsigned seeds = small_or_whole(1U, 3U);
  std::uint64_t steps = 0;
  for (options.seed = 1; options.seed <= seeds; ++options.seed) {
    const CampaignResult result = run_campaign<P>(options, flawed);
    ASSERT_TRUE(result.finding) << "seed " << options.seed;
    EXPECT_EQ(result.finding->property, options.properties.front());
    steps += result.coverage.steps;
  }
  EXPECT_LT(steps, seeds * 1'000'000U);
  options.runs = small_or_whole(300U, 1'500U);
  EXPECT_FALSE(run_campaign<P>(options, corrected).finding);
}

TEST(FlawSearch, Zyzzyva) {
  expect_told_apart<zyzzyva::Protocol>(gallery_options(1, true), {}, {.fixed = true});
}

TEST(FlawSearch, RaftMembers) {
  expect_told_apart<raft_members::Protocol>(gallery_options(1, true), {}, {.fixed = true});
}

TEST(FlawSearch, ThreeChain) {
  expect_told_apart<chain::Protocol>(gallery_options(0, true), {.depth = 3}, {.depth = 3, .gaps = false});
}

TEST(FlawSearch, Fab) {
  CampaignOptions options = gallery_options(1, false);
  options.properties = {"termination"};
  options.shrink_budget = 20;
  expect_told_apart<fab::Protocol>(options, {}, {.fixed = true});
}

TEST(FlawSearch, Qbft) {
  expect_told_apart<qbft::Protocol>(gallery_options(1, false), {.flaw = qbft::Flaw::kRepeatedPrepares}, {});
}

TEST(FlawSearch, Ripple) {
  expect_told_apart<ripple::Protocol>(gallery_options(1, false), {}, {.fixed = true});
}

TEST(FlawSearch, BookKeeper) {
  CampaignOptions options = gallery_options(1, true);
  options.properties = {"durability"};
  options.network.reordering = false;
  expect_told_apart<bookkeeper::Protocol>(options, {}, {.fixed = true});
}

TEST(FlawSearch, TwoPhaseLivelock) {
  CampaignOptions options = gallery_options(1, false);
  options.properties = {"termination"};
  options.effort = 2;
  const CampaignResult result = run_campaign<two_phase::Protocol>(options, {});
  EXPECT_TRUE(result.finding.value().notes.at(0).starts_with("a livelock"));
  two_phase::Protocol::Config corrected;
  corrected.fixed = true;
  options.effort = small_or_whole(0.5, 2.0);
  EXPECT_FALSE(run_campaign<two_phase::Protocol>(options, corrected).finding);
}

TEST(FlawSearch, DoesNotDependOnThreadsOrMemory) {
  CampaignOptions options = gallery_options(1, true);
  options.runs = 300;
  const Coverage first = run_campaign<zyzzyva::Protocol>(options, {.fixed = true}).coverage;
  EXPECT_GT(first.excursions, 1'000U);
  for (const std::size_t bytes : {0U, 100'000U}) {
    ++options.threads;
    options.world_bytes = bytes;
    EXPECT_EQ(to_text(run_campaign<zyzzyva::Protocol>(options, {.fixed = true}).coverage), to_text(first)) << bytes;
  }
}

}  // namespace
}  // namespace parley::faults
