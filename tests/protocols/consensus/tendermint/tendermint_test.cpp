// The locking rule step by step, and whom each kind of fork convicts.
#include "protocols/consensus/tendermint/tendermint.hpp"

#include <gtest/gtest.h>

#include "protocols/consensus/raft/machine_digest.hpp"
#include "tests/lone.hpp"
#include "tests/sign_as.hpp"

namespace parley::tendermint {
namespace {

using parley::testing::sign_as;

const Block kEmpty;
const Block kFull{kNil, {sign_as<Protocol>({4}, consensus::Request{1, {}})}};

template <class Vote>
Certificate<Vote> votes_of(std::initializer_list<std::uint32_t> signers, const Vote& vote) {
  Certificate<Vote> certificate;
  for (const std::uint32_t signer : signers) certificate.votes.push_back(sign_as<Protocol>({signer}, vote));
  return certificate;
}

// Validator 3 locks on the empty block in round 2, and is then offered `value` in round 5.
std::optional<Digest> prevote_after_lock(const ValidBlock& value) {
  parley::testing::Lone<Protocol> validator({}, {3});
  validator.receive({1}, Proposal{1, 2, {kEmpty, {}}});
  for (const auto& vote : votes_of({0, 1}, Prevote{1, 2, id_of(kEmpty), 0}).votes)
    validator.receive(vote.signer(), vote);
  for (const std::uint32_t id : {0U, 1U}) validator.receive({id}, Status{{1, 5}, kNil});
  for (const Effect<Protocol>& effect : validator.receive({0}, Proposal{1, 5, value}))
    if (const auto* sent = std::get_if<Broadcast<Protocol>>(&effect))
      return std::get<Signed<Prevote>>(sent->message).statement().block;
  return std::nullopt;
}

TEST(TendermintLock, OpensOnlyForALaterPolkaOfTheProposedBlock) {
  const Digest full = id_of(kFull);
  EXPECT_EQ(prevote_after_lock({kFull, votes_of({0, 1, 2}, Prevote{1, 3, full, 0})}), full);
  EXPECT_EQ(prevote_after_lock({kFull, votes_of({0, 1, 2}, Prevote{1, 1, full, 0})}), kNil);
  EXPECT_EQ(prevote_after_lock({kFull, {}}), kNil);
  EXPECT_FALSE(prevote_after_lock({kFull, votes_of({0, 1}, Prevote{1, 3, full, 0})}));
  EXPECT_FALSE(prevote_after_lock({kFull, votes_of({0, 1, 2}, Prevote{1, 3, kNil, 0})}));
}

TEST(TendermintCheckpoints, BoundTheChainByHeightsAndByBytes) {
  for (const auto& [heights, bytes] : {std::pair{4U, 8U}, {1000U, 1U << 20U}}) {
    parley::testing::Lone<Protocol> validator({.n = 1, .t = 0, .text_bytes = bytes, .checkpoint_heights = heights},
                                              {0});
    const Durable& kept = std::get<Validator>(validator.state()).kept;
    for (std::uint32_t number = 1; number <= 14; ++number) {
      consensus::Request request{number, {}};
      request.operation.text.emplace().name = std::string(bytes, 'x');
      validator.receive({1}, consensus::ClientRequest{sign_as<Protocol>({1}, request)});
    }
    EXPECT_EQ(kept.checkpoint_height(), 12U);
    EXPECT_EQ(kept.chain.size(), 6U);
    EXPECT_EQ(kept.polkas.size(), 6U);
  }
}

TEST(TendermintCheckpoints, AreAdoptedOnlyWithAQuorumForThatState) {
  const auto height_after = [](const Snapshot& snapshot, std::initializer_list<std::uint32_t> signers) {
    parley::testing::Lone<Protocol> validator({}, {3});
    validator.receive({0},
                      Checkpoint{snapshot, votes_of(signers, Claim{5, id_of(kFull), 9, raft::machine_digest({})})});
    return std::get<Validator>(validator.state()).position.height;
  };
  raft::Machine other;
  other.sessions[{4}].request = 1;
  EXPECT_EQ(height_after({5, id_of(kFull), 9, {}}, {0, 1, 2}), 6U);
  EXPECT_EQ(height_after({5, id_of(kFull), 9, {}}, {0, 1}), 1U);
  for (const Snapshot& forged : std::vector<Snapshot>{
           {6, id_of(kFull), 9, {}}, {5, kNil, 9, {}}, {5, id_of(kFull), 8, {}}, {5, id_of(kFull), 9, other}})
    EXPECT_EQ(height_after(forged, {0, 1, 2}), 1U);
}

// Validators 0 to 2 commit one block in round 2, and validators 1 to 3 another in `round`.
ProcessSet culprits(Round round, const std::vector<Polka>& polkas) {
  const Fork fork{votes_of({0, 1, 2}, Precommit{1, 2, id_of(kEmpty)}),
                  votes_of({1, 2, 3}, Precommit{1, round, id_of(kFull)}), polkas};
  EXPECT_TRUE(is_fork(Config{}, fork));
  ProcessSet named;
  for (const Evidence& evidence : evidence_in(fork)) named.insert(evidence.culprit);
  return named;
}

TEST(TendermintEvidence, NamesThoseWhoSignedOnBothSides) {
  const ProcessSet both{{1}, {2}};
  const Polka first = votes_of({0, 1, 2}, Prevote{1, 2, id_of(kEmpty), 0});
  const auto second = [](Round round, Round valid) {
    return votes_of({1, 2, 3}, Prevote{1, round, id_of(kFull), valid});
  };
  EXPECT_EQ(culprits(2, {}), both) << "two precommits";
  EXPECT_EQ(culprits(3, {first, second(3, 1)}), both) << "a forgotten lock";
  EXPECT_EQ(culprits(3, {first, second(3, 2), second(2, 0)}), both) << "two prevotes";
  EXPECT_EQ(culprits(4, {first, second(4, 3)}), ProcessSet{}) << "a later polka opens a lock lawfully";
}

TEST(TendermintEvidence, IsOwedAfterAForkAndMustNameNoCorrectValidator) {
  AccountableLog monitor = Protocol::problem({}, {{0}, {3}});
  monitor.observe({0}, problems::Applied{1, 1, std::nullopt});
  monitor.observe({3}, problems::Applied{1, 2, std::nullopt});
  for (const std::uint32_t culprit : {1U, 1U, 2U}) {
    EXPECT_TRUE(monitor.unfulfilled().contains(AccountableLog::kAccountability));
    monitor.observe({0}, Evidence{{culprit}, {}, {}});
  }
  EXPECT_FALSE(monitor.unfulfilled().contains(AccountableLog::kAccountability));
  EXPECT_FALSE(monitor.broken().contains(AccountableLog::kNoFraming));
  monitor.observe({0}, Evidence{{3}, {}, {}});
  EXPECT_TRUE(monitor.broken().contains(AccountableLog::kNoFraming));
}

}  // namespace
}  // namespace parley::tendermint
