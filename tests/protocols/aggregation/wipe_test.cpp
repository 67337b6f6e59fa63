// Keys are zeroed when their scope ends.
#include "protocols/core/wipe.hpp"

#include <gtest/gtest.h>

#include "protocols/core/masking.hpp"

namespace parley::crypto {
namespace {

TEST(ScopedWipe, ZeroesKeysAndSharesInPlace) {
  std::optional<Key> key = derive_key({}, "test");
  std::vector<std::string> shares = share_bytes({2, 3}, "secret", *key);
  {
    const ScopedWipe wipe_key(key);
    const ScopedWipe wipe_shares(shares);
    EXPECT_NE(key, Key{});
    EXPECT_EQ(recover_bytes({2, 3}, std::vector<Fragment>{{0, shares[0]}, {2, shares[2]}}), "secret");
  }
  EXPECT_EQ(key, Key{});
  EXPECT_EQ(shares, std::vector(3, std::string(6, '\0')));
}

}  // namespace
}  // namespace parley::crypto
