// The service for sums of secrets: sharing and its inverse, wrong shares, masks that cancel out, keys that agree.
#include "protocols/core/masking.hpp"

#include <gtest/gtest.h>
#include <map>
#include <rapidcheck/gtest.h>

namespace parley::crypto {
namespace {

Key key(std::uint64_t number) {
  return derive_key({}, "test", number);
}

Elements draw_elements(std::size_t length) {
  return *rc::gen::container<Elements>(length, rc::gen::inRange<std::uint64_t>(0, kModulus));
}

Sharing draw_sharing() {
  const auto threshold = *rc::gen::inRange<std::uint32_t>(1, 10);
  return {threshold, *rc::gen::inRange<std::uint32_t>(threshold, 30)};
}

std::string hex_key(const Key& key) {
  std::string text;
  for (const std::uint8_t byte : key.bytes)
    for (const int half : {byte >> 4, byte & 15}) text += "0123456789abcdef"[half];
  return text;
}

// RFC 7748, section 6.1.
TEST(Masking, PublicKeysAreThoseOfTheStandard) {
  Key alice;
  const std::string secret = "77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a";
  for (std::size_t i = 0; i < 32; ++i)
    alice.bytes[i] = static_cast<std::uint8_t>(std::stoi(secret.substr(2 * i, 2), nullptr, 16));
  EXPECT_EQ(hex_key(key_pair(alice).public_key), "8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a");
}

TEST(Masking, TwoAgreeOnAKeyThatAThirdHasNot) {
  const KeyPair alice = key_pair(key(1));
  const KeyPair bob = key_pair(key(2));
  const KeyPair eve = key_pair(key(3));
  EXPECT_EQ(agree(alice, bob.public_key), agree(bob, alice.public_key));
  EXPECT_NE(agree(alice, bob.public_key), agree(alice, eve.public_key));
  EXPECT_FALSE(agree(alice, Key{})) << "a key of small order";
}

TEST(Masking, OnlyTheRightKeyAndNumberUnseal) {
  const std::string sealed = seal(key(1), 7, "a secret");
  EXPECT_EQ(unseal(key(1), 7, sealed), "a secret");
  EXPECT_FALSE(unseal(key(1), 8, sealed));
  EXPECT_FALSE(unseal(key(2), 7, sealed));
  EXPECT_FALSE(unseal(key(1), 7, "short"));
  std::string damaged = sealed;
  damaged[3] = static_cast<char>(damaged[3] ^ 1);
  EXPECT_FALSE(unseal(key(1), 7, damaged));
}

RC_GTEST_PROP(Masking, MasksHideAndCancelOut, ()) {
  const Elements input = draw_elements(*rc::gen::inRange<std::size_t>(1, 300));
  const Elements hidden = add_masks(input, std::array{Mask{key(1), false}, Mask{key(2), true}});
  RC_ASSERT(is_canonical(hidden));
  RC_ASSERT(hidden != input);
  RC_ASSERT(add_masks(hidden, std::array{Mask{key(2), false}, Mask{key(1), true}}) == input);
}

std::vector<Fragment> some_of(const std::vector<std::string>& shares, std::size_t count) {
  std::vector<Fragment> some;
  const auto first = *rc::gen::inRange<std::size_t>(0, shares.size());
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t holder = (first + i) % shares.size();
    some.push_back({static_cast<std::uint32_t>(holder), shares[holder]});
  }
  return some;
}

RC_GTEST_PROP(Masking, SharesOfBytesGiveThemBackInSpiteOfWrongOnes, ()) {
  const Sharing sharing = draw_sharing();
  const std::string secret = *rc::gen::container<std::string>(64, rc::gen::arbitrary<char>());
  const std::vector<std::string> shares = share_bytes(sharing, secret, key(*rc::gen::arbitrary<std::uint64_t>()));
  RC_ASSERT(shares.size() == sharing.holders);
  RC_ASSERT(recover_bytes(sharing, some_of(shares, sharing.threshold)) == secret);
  RC_ASSERT(!recover_bytes(sharing, some_of(shares, sharing.threshold - 1)));
  std::vector<Fragment> all = some_of(shares, sharing.holders);
  for (std::size_t wrong = 0; wrong < (sharing.holders - sharing.threshold) / 2; ++wrong) all[wrong].bytes[5] ^= 1;
  RC_ASSERT(recover_bytes(sharing, all) == secret);
}

// What t shares look like does not depend on the secret: each of the 256 values of a byte is as likely. Chi-square with
// 255 degrees of freedom; 360 is beyond 4 standard deviations.
TEST(Masking, AShareSaysNothingOfTheSecret) {
  for (const char secret : {'\0', '\x7f'}) {
    std::map<std::string, int> seen;
    constexpr int kRuns = 25'600;
    for (int run = 0; run < kRuns; ++run)
      ++seen[share_bytes({2, 3}, std::string(1, secret), key(static_cast<std::uint64_t>(run)))[1]];
    double chi_square = 0;
    for (const auto& [share, count] : seen) chi_square += (count - 100.0) * (count - 100.0) / 100;
    EXPECT_EQ(seen.size(), 256U);
    EXPECT_LT(chi_square, 360);
  }
}

RC_GTEST_PROP(Masking, SharesOfVectorsAddUp, ()) {
  const Sharing sharing = draw_sharing();
  const std::size_t length = *rc::gen::inRange<std::size_t>(1, 20);
  const Elements a = draw_elements(length);
  const Elements b = draw_elements(length);
  const std::vector<Elements> of_a = share_elements(sharing, a, key(1));
  const std::vector<Elements> of_b = share_elements(sharing, b, key(2));
  std::vector<ElementsShare> sums;
  for (std::uint32_t holder = sharing.holders; holder-- > 0;) sums.push_back({holder, add(of_a[holder], of_b[holder])});
  RC_ASSERT(recover_elements(sharing, sums) == add(a, b));
  sums.resize(sharing.threshold - 1);
  RC_ASSERT(!recover_elements(sharing, sums));
}

TEST(Masking, SharesThatDoNotFitTogetherAreRefused) {
  EXPECT_FALSE(recover_bytes({2, 3}, std::array{Fragment{0, "a"}, Fragment{0, "a"}}));
  EXPECT_FALSE(recover_bytes({2, 3}, std::array{Fragment{0, "a"}, Fragment{3, "a"}}));
  EXPECT_FALSE(recover_bytes({2, 3}, std::array{Fragment{0, "a"}, Fragment{1, "ab"}}));
  EXPECT_FALSE(recover_elements({2, 3}, std::array{ElementsShare{1, {1}}, ElementsShare{1, {1}}}));
  EXPECT_FALSE(recover_elements({2, 3}, std::array{ElementsShare{1, {1}}, ElementsShare{2, {1, 2}}}));
}

}  // namespace
}  // namespace parley::crypto
