// Single users in situations that drawn schedules do not bring about.
#include "tests/lone.hpp"

#include <gtest/gtest.h>

#include "protocols/aggregation/masked_sum/rules.hpp"
#include "tests/sign_as.hpp"

namespace parley::masked_sum {
namespace {

// User 2 would subtract a mask for user 1 and add the same one for user 4, and its own is revealed.
TEST(MaskedSumUser, RefusesARosterWithACopiedKey) {
  parley::testing::Lone<Protocol> user({.fixed_keys = true}, ProcessId{2});
  const auto advert = [](std::uint32_t id, std::uint32_t channel_of, std::uint32_t mask_of) {
    const auto of = [](std::uint32_t owner) { return secrets_of(fixed_seed(ProcessId{owner}, 1)); };
    const Advert keys{1, of(channel_of).channel.public_key, of(mask_of).mask.public_key};
    return parley::testing::sign_as<Protocol>(ProcessId{id}, keys);
  };
  const auto is_taken = [&](const Signed<Advert>& last) {
    return !user.receive(kServer, Roster{{advert(1, 1, 1), advert(2, 2, 2), last}}).empty();
  };
  EXPECT_FALSE(is_taken(advert(4, 4, 1)));
  EXPECT_FALSE(is_taken(advert(4, 1, 4)));
  EXPECT_TRUE(is_taken(advert(4, 4, 4)));
}

}  // namespace
}  // namespace parley::masked_sum
