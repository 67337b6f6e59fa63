#include <atomic>
#include <bitset>
#include <gtest/gtest.h>
#include <stdexcept>

#include "protocols/core/random.hpp"
#include "support/parallel.hpp"
#include "support/rational.hpp"
#include "support/strong_components.hpp"

namespace parley {
namespace {

TEST(Parallel, CallsEachIndexOnce) {
  for (const unsigned threads : {0U, 1U, 5U}) {
    std::vector<std::atomic<int>> calls(1000);
    parallel_for(calls.size(), threads, [&](std::uint64_t index) { ++calls[index]; });
    EXPECT_EQ(std::count(calls.begin(), calls.end(), 1), 1000);
  }
}

TEST(Parallel, RethrowsAnotherThreadsExceptionAfterAllHaveEnded) {
  std::atomic<int> ended{0};
  const auto work = [&](unsigned index) {
    if (index == 2) throw std::runtime_error("failed");
    ++ended;
  };
  EXPECT_THROW(fork_join(4, work), std::runtime_error);
  EXPECT_EQ(ended, 3);
}

TEST(Rational, ReducesAndDetectsOverflow) {
  using rational::Rational;
  EXPECT_EQ(rational::make_rational(6, -4), (Rational{-3, 2}));
  EXPECT_EQ(rational::make_rational(0, -4), (Rational{0, 1}));
  EXPECT_TRUE((Rational{INT64_MAX - 2, INT64_MAX - 1} < Rational{INT64_MAX - 1, INT64_MAX}));
  EXPECT_THROW((Rational{INT64_MAX, 1} * Rational{2, 1}), std::overflow_error);
}

TEST(StrongComponents, AgreeWithTheTransitiveClosure) {
  constexpr std::uint32_t kNodes = 9;
  using Nodes = std::bitset<kNodes>;
  Rng rng(1);
  for (int round = 0; round < 500; ++round) {
    std::vector<std::vector<std::uint32_t>> next(kNodes);
    for (std::uint64_t edges = rng.below(20); edges > 0; --edges)
      next[rng.below(kNodes)].push_back(static_cast<std::uint32_t>(rng.below(kNodes)));
    std::vector<Nodes> reaches(kNodes);
    for (std::uint32_t step = 0; step <= kNodes * kNodes; ++step) {
      reaches[step % kNodes].set(step % kNodes);
      for (const std::uint32_t to : next[step % kNodes]) reaches[step % kNodes] |= reaches[to];
    }
    Nodes reported;
    const auto visit = [&](std::span<const std::uint32_t> members, bool is_bottom) {
      Nodes found;
      for (const std::uint32_t member : members) found.set(member);
      const Nodes& reach = reaches[members[0]];
      for (std::uint32_t node = 0; node < kNodes; ++node) EXPECT_EQ(found.test(node), reaches[node] == reach);
      EXPECT_EQ(is_bottom, found == reach);
      EXPECT_EQ(reach & ~reported, found) << "a component comes after all that it reaches";
      reported |= found;
      return true;
    };
    for_each_strong_component(
        kNodes, [&](std::uint32_t node) { return next[node]; }, visit);
    EXPECT_TRUE(reported.all());
  }
}

}  // namespace
}  // namespace parley
