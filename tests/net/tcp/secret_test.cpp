// What keeps secrets: keys are wiped when they go, and sealed texts are those of the standard.
#include "net/tcp/secret.hpp"

#include <fstream>
#include <gtest/gtest.h>
#include <memory>
#include <sstream>

#include "net/tcp/identity.hpp"
#include "tests/net/tcp/hex.hpp"
#include "tests/source_dir.hpp"

namespace parley::tcp {
namespace {

// How many bytes of an object are not zero once it has gone. They are read as volatile, or the compiler would know that
// nobody may ask.
template <class T, class Make>
std::size_t left_of(const Make& make) {
  alignas(T) std::array<std::byte, sizeof(T)> memory{};
  std::destroy_at(std::construct_at(reinterpret_cast<T*>(memory.data()), make()));
  std::size_t left = 0;
  for (const std::byte& each : memory) left += static_cast<const volatile std::byte&>(each) != std::byte{0} ? 1U : 0U;
  return left;
}

TEST(Secret, IsWiped) {
  const Bytes full(64, std::byte{0xa5});
  EXPECT_EQ(left_of<Secret<64>>([&] { return Secret<64>(full); }), 0U);
  EXPECT_EQ(left_of<noise::Hash>([&] { return noise::hmac(full, {full}); }), 0U);
}

// All but the public key, which stays: 32 bytes, of which some may be zero by chance.
TEST(Secret, KeysOfChannelsAndNodesAreWiped) {
  EXPECT_LE(left_of<noise::KeyPair>([] { return noise::KeyPair::generate(); }), sizeof(noise::PublicKey));
  EXPECT_LE(left_of<Identity>([] { return Identity::generate(); }), sizeof(VerifyKey));
}

TEST(Secret, AreComparedWhole) {
  ByteArray<32> one{};
  const ByteArray<32> other{};
  EXPECT_TRUE(equal_in_constant_time(one, other));
  for (std::byte& each : one) {
    each = std::byte{1};
    EXPECT_FALSE(equal_in_constant_time(one, other));
    each = std::byte{0};
  }
}

TEST(NoisePrimitives, SealAsWycheproofDoes) {
  std::ifstream in(source_dir() + "/tests/net/tcp/data/chacha20_poly1305_wycheproof.txt");
  std::size_t cases = 0;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with('#')) continue;
    std::istringstream fields(line);
    std::string number, key_text, nonce_text, associated, plain_text, expected;
    fields >> number >> key_text >> nonce_text >> associated >> plain_text >> expected;
    const noise::SecretKey key(test::from_hex(key_text));
    const Bytes nonce_bytes = test::from_hex(nonce_text);
    std::uint64_t nonce = 0;
    for (std::size_t at = 12; at-- > 4;) nonce = nonce << 8 | std::to_integer<std::uint64_t>(nonce_bytes[at]);
    const Bytes plain = test::from_hex(plain_text);
    Bytes sealed(plain.size() + noise::kTagLength);
    noise::seal(key, nonce, test::from_hex(associated), plain, sealed.data());
    EXPECT_EQ(test::to_hex(sealed), expected) << number;
    Bytes opened(plain.size());
    EXPECT_TRUE(noise::open(key, nonce, test::from_hex(associated), sealed, opened.data())) << number;
    EXPECT_EQ(opened, plain) << number;
    sealed.back() ^= std::byte{1};
    EXPECT_FALSE(noise::open(key, nonce, test::from_hex(associated), sealed, opened.data())) << number;
    ++cases;
  }
  EXPECT_EQ(cases, 10U);
}

}  // namespace
}  // namespace parley::tcp
