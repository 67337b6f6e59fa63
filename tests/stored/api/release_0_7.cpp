// The API as release 0.7.0 documented it, where it goes beyond release_0_6.cpp. Never adapt this file to a change of
// Parley.
#include <gtest/gtest.h>

#include "parley/protocol.hpp"
#include "parley/testing.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"

namespace parley::user_of_0_7 {

static_assert(PropertyInfo{"stable", PropertyKind::kEventuallyAlways, "a leader stays"}.kind !=
              PropertyKind::kEventually);

TEST(Api07, APassMustHaveTheRequiredStrength) {
  const CheckResult sampled = testbed<bracha::Protocol>(R"({"n": 4, "t": 1})").attack(0.1);
  EXPECT_TRUE(sampled.holds());
  EXPECT_FALSE(sampled.holds(Strength::kExhaustive));
}

}  // namespace parley::user_of_0_7
