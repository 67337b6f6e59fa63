// What a message carries is checked as a whole: every signature counts, whoever's it is, and what was valid once is not
// computed again.
#include "net/tcp/signature_checker.hpp"

#include <cstddef>
#include <cstdint>
#include <gtest/gtest.h>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>

#include "net/tcp/verifier.hpp"

namespace parley::tcp {
namespace {

struct Statement {
  ProcessId signer;
  Bytes text;
  Signature signature;
};

class SignatureChecks : public ::testing::Test {
 protected:
  static constexpr std::uint32_t kNodes = 5;
  static constexpr std::uint32_t kSigners = 7;  // the last two are clients

  SignatureChecks() {
    for (std::uint32_t id = 0; id < kSigners; ++id) identities_.push_back(Identity::generate());
  }

  std::vector<VerifyKey> keys() const {
    std::vector<VerifyKey> keys;
    for (const Identity& identity : identities_) keys.push_back(identity.public_key());
    return keys;
  }
  Statement sign(std::uint32_t id, std::uint8_t what) const {
    Bytes text(20, std::byte{what});
    const Signature signature = identities_[id].sign(text);
    return {ProcessId{id}, std::move(text), signature};
  }
  // So many signatures, of the signers in turn.
  std::vector<Statement> certificate(std::uint32_t size, std::uint8_t from = 0) const {
    std::vector<Statement> all;
    for (std::uint32_t at = 0; at < size; ++at)
      all.push_back(sign(at % kSigners, static_cast<std::uint8_t>(from + at)));
    return all;
  }
  static bool all_valid(SignatureChecker& checker, const std::vector<Statement>& statements) {
    for (const Statement& each : statements)
      checker.add(each.signer, each.text, {raw(each.signature.data()), each.signature.size()});
    return checker.all_valid();
  }

  std::vector<Identity> identities_;
};

TEST_F(SignatureChecks, CertificatesOfAnySizeAreValid) {
  SignatureChecker checker(keys(), kNodes);
  for (const std::uint32_t size : {0U, 1U, 3U, 5U, 200U}) EXPECT_TRUE(all_valid(checker, certificate(size))) << size;
}

TEST_F(SignatureChecks, AKeyThatGetsNoTableLeavesLaterKeysValid) {
  std::vector<VerifyKey> some = keys();
  some[1] = {};
  SignatureChecker checker(some, kSigners);
  EXPECT_TRUE(all_valid(checker, {sign(0, 1), sign(2, 1), sign(6, 1)}));
  EXPECT_FALSE(all_valid(checker, {sign(1, 1)}));
}

TEST_F(SignatureChecks, OneWrongSignatureIsEnough) {
  SignatureChecker checker(keys(), kNodes);
  for (std::size_t wrong = 0; wrong < kSigners; ++wrong) {
    std::vector<Statement> all = certificate(kSigners);
    all[wrong].text.front() ^= std::byte{1};
    EXPECT_FALSE(all_valid(checker, all)) << wrong;
    all = certificate(kSigners);
    all[wrong].signature[40] ^= std::byte{1};
    EXPECT_FALSE(all_valid(checker, all)) << wrong;
    all = certificate(kSigners);
    all[wrong].signer.value = (all[wrong].signer.value + 1) % kSigners;
    EXPECT_FALSE(all_valid(checker, all)) << wrong;
  }
  EXPECT_TRUE(all_valid(checker, certificate(kSigners))) << "refusals leave nothing behind";
}

TEST_F(SignatureChecks, AForgeryThatComesTwiceIsRefusedAndSpoilsNoOthers) {
  SignatureChecker checker(keys(), kNodes);
  Statement forged = sign(6, 1);
  forged.text.back() ^= std::byte{1};
  EXPECT_FALSE(all_valid(checker, {forged, sign(6, 1), forged, sign(6, 1)}));
  EXPECT_TRUE(all_valid(checker, {sign(6, 1)}));
  EXPECT_EQ(checker.verified(), 2U);
  EXPECT_FALSE(all_valid(checker, {forged}));
  EXPECT_EQ(checker.verified(), 2U) << "a forgery costs one verification";
}

TEST_F(SignatureChecks, EachVerdictFromAnotherThreadComesOnceWhetherAwaitedOrNot) {
  boost::asio::io_context io;
  const auto work = boost::asio::make_work_guard(io);
  SignatureChecker checker(keys(), kNodes);
  Verifier verifier(io, {3, {}});
  std::vector<bool> verdicts;
  for (std::uint8_t batch = 0; batch < 4; ++batch) {
    std::vector<Statement> all = certificate(200, batch);
    if (batch % 2 == 1) all[150].text.back() ^= std::byte{1};
    for (const Statement& each : all)
      checker.add(each.signer, each.text, {raw(each.signature.data()), each.signature.size()});
    verifier.start(checker, [&](bool are_valid) { verdicts.push_back(are_valid); });
    if (batch < 2) verifier.finish();
    while (verdicts.size() == batch) io.run_one();
  }
  io.poll();
  EXPECT_EQ(verdicts, (std::vector{true, false, true, false}));
}

TEST_F(SignatureChecks, AStrangerOrAShortSignatureIsRefused) {
  SignatureChecker checker(keys(), kNodes);
  Statement stranger = sign(0, 1);
  stranger.signer = ProcessId{kSigners};
  EXPECT_FALSE(all_valid(checker, {stranger}));
  const Statement one = sign(0, 1);
  checker.add(one.signer, one.text, {raw(one.signature.data()), one.signature.size() - 1});
  EXPECT_FALSE(checker.all_valid());
  EXPECT_TRUE(all_valid(checker, {one}));
}

TEST_F(SignatureChecks, WhatWasValidOnceIsNotComputedAgain) {
  SignatureChecker checker(keys(), kNodes);
  ASSERT_TRUE(all_valid(checker, certificate(10)));
  EXPECT_EQ(checker.verified(), 10U);
  ASSERT_TRUE(all_valid(checker, certificate(12)));
  EXPECT_EQ(checker.verified(), 12U);
  EXPECT_EQ(checker.known(), 10U);
  std::vector<Statement> wrong = certificate(1, 100);
  wrong[0].text.back() ^= std::byte{1};
  EXPECT_FALSE(all_valid(checker, wrong));
  EXPECT_FALSE(all_valid(checker, wrong)) << "what was refused is not remembered as valid";
}

}  // namespace
}  // namespace parley::tcp
