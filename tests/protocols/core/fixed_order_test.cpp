#include <gtest/gtest.h>

#include "protocols/core/codec.hpp"
#include "protocols/core/hash.hpp"

namespace parley {
namespace {

struct ByRemainder {
  bool is_reversed = false;
  int modulus = 10;
  bool operator()(int one, int other) const {
    return is_reversed ? other % modulus < one % modulus : one % modulus < other % modulus;
  }
};
using Numbers = std::set<int, ByRemainder>;

TEST(FixedOrder, AComparatorMayHaveFieldsThatNeverChange) {
  EXPECT_EQ(encode(Numbers{9, 11, 25}), encode(std::vector{11, 25, 9}));
}

TEST(FixedOrder, AChangedComparatorIsAnError) {
  const Numbers changed({9, 11, 25}, {.modulus = 7});
  EXPECT_THROW(encode(changed), EnvironmentError);
  EXPECT_THROW(hash64(changed), EnvironmentError);
}

}  // namespace
}  // namespace parley
