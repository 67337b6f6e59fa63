// Keys that two agree on and sealed texts, against published cases.
#include "gpu/secrecy.hpp"

#include <fstream>
#include <gtest/gtest.h>
#include <sstream>

#include "tests/gpu/samples.hpp"
#include "tests/source_dir.hpp"

namespace parley::gpu {
namespace {

TEST(X25519, Wycheproof) {
  std::ifstream in(source_dir() + "/tests/gpu/data/x25519_wycheproof.txt");
  std::size_t agreed = 0;
  std::size_t refused = 0;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with('#')) continue;
    std::istringstream fields(line);
    std::string number, point, secret, shared;
    fields >> number >> point >> secret >> shared;
    const auto result = x25519(array_from_hex<32>(secret), array_from_hex<32>(point));
    if (shared.find_first_not_of('0') == std::string::npos) {
      EXPECT_FALSE(result) << number;
      ++refused;
    } else {
      ASSERT_TRUE(result) << number;
      EXPECT_EQ(to_hex(*result), shared) << number;
      ++agreed;
    }
  }
  EXPECT_GT(agreed, 90U);
  EXPECT_GT(refused, 30U);
}

// RFC 8439, section 2.8.2.
TEST(Seal, IsTheStandardsExample) {
  Bytes32 key{};
  for (std::size_t i = 0; i < key.size(); ++i) key[i] = static_cast<std::uint8_t>(0x80 + i);
  const auto nonce = array_from_hex<12>("070000004041424344454647");
  const std::string associated = "PQRS\xc0\xc1\xc2\xc3\xc4\xc5\xc6\xc7";
  const std::string plain =
      "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future, sunscreen would be "
      "it.";
  const std::string sealed = seal(key, nonce, associated, plain);
  EXPECT_EQ(to_hex(std::vector<std::uint8_t>(sealed.begin(), sealed.end())),
            "d31a8d34648e60db7b86afbc53ef7ec2a4aded51296e08fea9e2b5a736ee62d6"
            "3dbea45e8ca9671282fafb69da92728b1a71de0a9e060b2905d6a5b67ecd3b36"
            "92ddbd7f2d778b8c9803aee328091b58fab324e4fad675945585808b4831d7bc"
            "3ff4def08e4b7a9de576d26586cec64b6116"
            "1ae10b594f09e26a7e902ecbd0600691");
  EXPECT_EQ(unseal(key, nonce, associated, sealed), plain);
  EXPECT_FALSE(unseal(key, nonce, "PQRS", sealed));
  EXPECT_FALSE(unseal(key, Nonce{}, associated, sealed));
}

// Little-endian behind 32 zero bits, as Noise has it.
TEST(Seal, ANumberIsANonce) {
  const Bytes32 key{1};
  EXPECT_EQ(seal(key, 0x0807060504030201, "plain"), seal(key, Nonce{0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8}, {}, "plain"));
}

TEST(X25519, APublicKeyIsTheLaddersMultipleOfNine) {
  Samples samples(300);
  for (std::uint64_t turn = 0; turn < samples.count(); ++turn) {
    const Bytes32 secret = turn == 0 ? Bytes32{} : samples.edge_bytes();
    ASSERT_EQ(x25519_public(secret), x25519(secret, Bytes32{9})) << to_hex(secret);
  }
}

}  // namespace
}  // namespace parley::gpu
