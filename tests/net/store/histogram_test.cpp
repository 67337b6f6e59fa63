// The histogram against all values kept and sorted.
#include "net/store/load/histogram.hpp"

#include <algorithm>
#include <cmath>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <vector>

namespace parley::store {
namespace {

TEST(Histogram, OfNothingIsZero) {
  const Histogram none;
  EXPECT_EQ(none.count(), 0U);
  EXPECT_EQ(none.quantile(0.99), 0U);
  EXPECT_EQ(none.least(), 0U);
  EXPECT_EQ(none.mean(), 0);
}

TEST(Histogram, SmallValuesAreExact) {
  Histogram histogram;
  for (std::uint64_t value = 1; value <= 200; ++value) histogram.record(value);
  EXPECT_EQ(histogram.quantile(0.5), 100U);
  EXPECT_EQ(histogram.quantile(0), 1U);
  EXPECT_EQ(histogram.quantile(1), 200U);
  EXPECT_DOUBLE_EQ(histogram.mean(), 100.5);
}

TEST(Histogram, QuantilesAreWithinTheirError) {
  EXPECT_TRUE(rc::check("as if sorted, but for 2^-7", [] {
    auto values = *rc::gen::nonEmpty(rc::gen::container<std::vector<std::uint64_t>>(
        rc::gen::map(rc::gen::pair(rc::gen::arbitrary<std::uint64_t>(), rc::gen::inRange(0, 64)),
                     [](const auto& drawn) { return drawn.first >> drawn.second; })));
    const auto share = *rc::gen::inRange(0, 1001) / 1000.0;
    Histogram first;
    Histogram all;
    for (std::size_t at = 0; at < values.size(); ++at) (at % 2 == 0 ? first : all).record(values[at]);
    all.add(first);
    std::sort(values.begin(), values.end());
    const auto rank = std::max(1.0, std::ceil(share * static_cast<double>(values.size())));
    const std::uint64_t exact = values[static_cast<std::size_t>(rank) - 1];
    const std::uint64_t told = all.quantile(share);
    RC_ASSERT(told >= exact);
    RC_ASSERT(told - exact <= exact >> Histogram::kBits);
    RC_ASSERT(all.count() == values.size());
    RC_ASSERT(all.least() == values.front());
    RC_ASSERT(all.most() == values.back());
  }));
}

}  // namespace
}  // namespace parley::store
