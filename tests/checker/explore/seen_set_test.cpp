// The set of fingerprints keeps what it has while it grows, also where many crowd together.
#include "checker/explore/seen_set.hpp"

#include <gtest/gtest.h>
#include <vector>

#include "protocols/core/random.hpp"

namespace parley::explore {
namespace {

// Evenly spread, and runs of neighbours: at the bottom of the table, in the middle, and at the top, where they go
// round.
std::vector<std::uint64_t> fingerprints(std::size_t count) {
  Rng random(1);
  std::vector<std::uint64_t> prints;
  for (std::size_t at = 0; at < count; ++at) prints.push_back(random.next() | 1);
  for (std::uint64_t at = 1; at <= 200; ++at) {
    prints.push_back(2 * at);
    prints.push_back((std::uint64_t{1} << 63) + 2 * at);
    prints.push_back(~std::uint64_t{0} - 2 * at - 1);
  }
  return prints;
}

TEST(SeenSets, KeepEverythingWhenTheyGrow) {
  const std::vector<std::uint64_t> prints = fingerprints(600'000);
  for (const unsigned threads : {1U, 3U}) {
    SeenSet set;
    for (std::size_t size = 0; size < prints.size(); ++size) {
      set.reserve(size, 1, threads);
      ASSERT_TRUE(set.insert(prints[size]));
    }
    for (const std::uint64_t print : prints) ASSERT_FALSE(set.insert(print));
    const std::size_t bytes = set.bytes();
    EXPECT_LE(bytes, 16 * prints.size());
    set.reserve(prints.size(), bytes / sizeof(std::uint64_t), threads);
    EXPECT_GT(set.bytes(), bytes);
    for (const std::uint64_t print : prints) ASSERT_FALSE(set.insert(print));
    const std::span<std::uint64_t> sorted = set.sort_out();
    EXPECT_EQ(sorted.size(), prints.size());
  }
}

}  // namespace
}  // namespace parley::explore
