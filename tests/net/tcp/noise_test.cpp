#include "net/tcp/noise.hpp"

#include <fstream>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/net/tcp/hex.hpp"
#include "tests/source_dir.hpp"

namespace parley::tcp::noise {
namespace {

using test::from_hex;
using test::to_hex;

nlohmann::json vectors() {
  std::ifstream file(source_dir() + "/tests/net/tcp/data/noise_vectors.json");
  return nlohmann::json::parse(file).at("vectors");
}

KeyPair pair_of(const nlohmann::json& hex) {
  return KeyPair::from_secret(SecretKey(from_hex(hex.get<std::string>())));
}

Handshake party(const nlohmann::json& vector, Role role) {
  const std::string side = role == Role::kInitiator ? "init" : "resp";
  HandshakeKeys keys{pair_of(vector.at(side + "_static")), {}, pair_of(vector.at(side + "_ephemeral"))};
  if (vector.contains(side + "_remote_static")) {
    const Bytes remote = from_hex(vector.at(side + "_remote_static").get<std::string>());
    keys.remote.emplace();
    std::copy(remote.begin(), remote.end(), keys.remote->begin());
  }
  const Pattern pattern =
      vector.at("protocol_name") == "Noise_XX_25519_ChaChaPoly_BLAKE2b" ? Pattern::kXX : Pattern::kIK;
  return {pattern, role, from_hex(vector.at(side + "_prologue").get<std::string>()), keys};
}

void expect_message(const nlohmann::json& message, Handshake& from, Handshake& to) {
  const Bytes payload = from_hex(message.at("payload").get<std::string>());
  Bytes sent;
  ASSERT_TRUE(from.write_message(payload, sent));
  EXPECT_EQ(to_hex(sent), message.at("ciphertext").get<std::string>());
  Bytes got;
  ASSERT_TRUE(to.read_message(sent, got));
  EXPECT_EQ(got, payload);
}

void expect_transport(const nlohmann::json& message, CipherState& from, CipherState& to) {
  const Bytes payload = from_hex(message.at("payload").get<std::string>());
  Bytes sent(payload.size() + kTagLength);
  from.encrypt({}, payload, sent.data());
  EXPECT_EQ(to_hex(sent), message.at("ciphertext").get<std::string>());
  Bytes got(payload.size());
  ASSERT_TRUE(to.decrypt({}, sent, got.data()));
  EXPECT_EQ(got, payload);
}

void expect_vector(const nlohmann::json& vector) {
  Handshake initiator = party(vector, Role::kInitiator);
  Handshake responder = party(vector, Role::kResponder);
  const auto& messages = vector.at("messages");
  std::size_t i = 0;
  for (; !initiator.finished(); ++i) {
    ASSERT_LT(i, messages.size());
    i % 2 == 0 ? expect_message(messages[i], initiator, responder) : expect_message(messages[i], responder, initiator);
  }
  ASSERT_TRUE(responder.finished());
  EXPECT_EQ(to_hex(initiator.channel_binding().view()), vector.at("handshake_hash").get<std::string>());
  EXPECT_EQ(to_hex(responder.channel_binding().view()), vector.at("handshake_hash").get<std::string>());
  Channel left = initiator.split();
  Channel right = responder.split();
  for (; i < messages.size(); ++i) {
    i % 2 == 0 ? expect_transport(messages[i], left.send, right.receive)
               : expect_transport(messages[i], right.send, left.receive);
  }
}

TEST(NoiseVectors, XxAndIkMatchThePublishedBytes) {
  const nlohmann::json all = vectors();
  ASSERT_EQ(all.size(), 2U);
  for (const auto& vector : all) {
    SCOPED_TRACE(vector.at("protocol_name").get<std::string>());
    expect_vector(vector);
  }
}

struct Parties {
  Handshake initiator;
  Handshake responder;
};

Parties fresh(Pattern pattern, ByteView left_prologue, ByteView right_prologue) {
  const KeyPair first = KeyPair::generate();
  const KeyPair second = KeyPair::generate();
  HandshakeKeys left{first, {}, {}};
  if (pattern == Pattern::kIK) left.remote = second.public_key;
  return {Handshake(pattern, Role::kInitiator, left_prologue, left),
          Handshake(pattern, Role::kResponder, right_prologue, {second, {}, {}})};
}

// Passes `messages` messages, flipping one bit of the one numbered `broken` (-1: none). True if all were accepted.
bool run(Parties& parties, int messages, int broken, std::size_t bit) {
  for (int i = 0; i < messages; ++i) {
    Handshake& from = i % 2 == 0 ? parties.initiator : parties.responder;
    Handshake& to = i % 2 == 0 ? parties.responder : parties.initiator;
    Bytes message;
    if (!from.write_message({}, message)) return false;
    if (i == broken) message[bit / 8 % message.size()] ^= static_cast<std::byte>(1U << (bit % 8));
    Bytes payload;
    if (!to.read_message(message, payload)) return false;
  }
  return true;
}

TEST(Noise, DifferentProloguesDoNotMeet) {
  for (const Pattern pattern : {Pattern::kXX, Pattern::kIK}) {
    Parties parties = fresh(pattern, as_bytes("cluster a"), as_bytes("cluster b"));
    EXPECT_FALSE(run(parties, 3 - (pattern == Pattern::kIK), -1, 0));
    EXPECT_FALSE(parties.initiator.finished() && parties.responder.finished());
  }
}

RC_GTEST_PROP(Noise, AFlippedBitInIkIsAlwaysRefused, ()) {
  Parties parties = fresh(Pattern::kIK, {}, {});
  const int broken = *rc::gen::inRange(0, 2);
  // Bit 255 of an X25519 key is ignored by definition of the function, but it is in the transcript hash.
  const auto bit = *rc::gen::inRange<std::size_t>(0, (broken == 0 ? 96U : 48U) * 8U);
  RC_ASSERT(!run(parties, 2, broken, bit));
}

TEST(Noise, AFailedHandshakeStaysDead) {
  Parties parties = fresh(Pattern::kIK, {}, {});
  Bytes message;
  ASSERT_TRUE(parties.initiator.write_message({}, message));
  Bytes payload;
  EXPECT_FALSE(parties.responder.read_message(ByteView(message).first(40), payload));
  EXPECT_FALSE(parties.responder.read_message(message, payload));
  EXPECT_FALSE(parties.responder.write_message({}, payload));
  EXPECT_FALSE(parties.initiator.write_message({}, message)) << "it is the responder's turn";
}

TEST(Noise, ASmallOrderKeyIsRefused) {
  Parties parties = fresh(Pattern::kXX, {}, {});
  Bytes payload;
  ASSERT_TRUE(parties.responder.read_message(Bytes(kKeyLength), payload)) << "only a key yet, nothing computed";
  Bytes out;
  EXPECT_FALSE(parties.responder.write_message({}, out));
}

TEST(Noise, RekeyKeepsBothEndsInStepAndForgetsTheOldKey) {
  Parties parties = fresh(Pattern::kIK, {}, {});
  ASSERT_TRUE(run(parties, 2, -1, 0));
  Channel left = parties.initiator.split();
  Channel right = parties.responder.split();
  CipherState stale = right.receive;
  const ByteView text = as_bytes("after the change of keys");
  Bytes box(text.size() + kTagLength);
  left.send.rekey();
  right.receive.rekey();
  left.send.encrypt({}, text, box.data());
  Bytes got(text.size());
  EXPECT_FALSE(stale.decrypt({}, box, got.data()));
  EXPECT_TRUE(right.receive.decrypt({}, box, got.data()));
  EXPECT_FALSE(right.receive.decrypt({}, box, got.data())) << "a box opens once";
}

TEST(NoisePrimitives, HmacMatchesItsDefinitionOnAnEmptyKey) {
  // RFC 2104 by hand: H(0x5c * 128 || H(0x36 * 128 || text)).
  const Bytes inner_pad(kBlockLength, std::byte{0x36});
  const Bytes outer_pad(kBlockLength, std::byte{0x5c});
  const Hash inner = hash({inner_pad, as_bytes("text")});
  EXPECT_EQ(to_hex(hmac({}, {as_bytes("text")}).view()), to_hex(hash({outer_pad, inner.view()}).view()));
}

}  // namespace
}  // namespace parley::tcp::noise
