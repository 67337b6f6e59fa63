// One validator is given a DAG. Validators 0 to 3 lead rounds 2, 4, 6 and 8.
#include "protocols/consensus/bullshark/bullshark.hpp"

#include <gtest/gtest.h>

#include "tests/lone.hpp"
#include "tests/sign_as.hpp"

namespace parley::bullshark {
namespace {

using parley::testing::sign_as;

class BullsharkDag : public ::testing::Test {
 protected:
  static ProcessSet all_but(std::uint32_t author) {
    ProcessSet parents = ProcessSet::first(4);
    parents.erase({author});
    return parents;
  }

  void add(const Vertex& vertex, std::uint32_t signers = 3) {
    CertifiedVertex certified{vertex, {}};
    for (ProcessId id{0}; id.value < signers; ++id.value)
      certified.acks.votes.push_back(sign_as<Protocol>(id, Ack{vertex.round, vertex.author, id_of(vertex)}));
    for (const auto& entry : parley::testing::outputs<problems::Applied, Protocol>(validator_.receive({0}, certified)))
      anchors_.push_back(entry.term);
  }

  // The vertex of author 0 has all parents, and the others have these.
  void add_round(const ProcessSet& parents = ProcessSet::first(4)) {
    ++round_;
    for (ProcessId id{0}; id.value < 4; ++id.value)
      add({round_, id, round_ == 1 ? ProcessSet{} : id.value == 0 ? ProcessSet::first(4) : parents, {}});
  }

  void leave_first_anchor_one_vote() {
    add_round();
    add_round();
    add_round(all_but(0));
    EXPECT_TRUE(anchors_.empty());
  }

  const Validator& state() const { return std::get<Validator>(validator_.state()); }

  parley::testing::Lone<Protocol> validator_{{.checkpoint_rounds = 6}, {3}};
  Round round_ = 0;
  std::vector<Round> anchors_;
};

TEST_F(BullsharkDag, ACommittedAnchorOrdersThoseThatItReaches) {
  leave_first_anchor_one_vote();
  add_round();
  add_round();
  EXPECT_EQ(anchors_, (std::vector<Round>{2, 4}));
}

TEST_F(BullsharkDag, ACommittedAnchorSkipsTheOthers) {
  leave_first_anchor_one_vote();
  add_round(all_but(0));
  add_round();
  EXPECT_EQ(anchors_, (std::vector<Round>{4}));
}

TEST_F(BullsharkDag, ALeaderThatLagsStillProposesItsAnchor) {
  for (Round round = 8; round > 0; --round)
    for (ProcessId id{0}; id.value < 3; ++id.value) add({round, id, round == 1 ? ProcessSet{} : all_but(3), {}});
  EXPECT_EQ(state().kept.own.round, 8U);
}

TEST_F(BullsharkDag, AVertexNeedsAQuorumOfAcknowledgementsAndOfParents) {
  add({1, {0}, {}, {}}, 2);
  EXPECT_TRUE(state().kept.dag.empty());
  add_round();
  const auto acks = [&](const ProcessSet& parents) {
    return parley::testing::sent<Signed<Ack>, Protocol>(validator_.receive({0}, Vertex{2, {0}, parents, {}})).size();
  };
  EXPECT_EQ(acks({{0}, {1}, {4}}), 0U);
  EXPECT_EQ(acks(all_but(3)), 1U);
  EXPECT_EQ(acks(all_but(2)), 0U) << "a second vertex of that round";
}

TEST_F(BullsharkDag, AVertexIsAcknowledgedOnlyWithItsParentsWhichItsAuthorIsAskedFor) {
  add({1, {0}, {}, {}});
  validator_.receive({1}, Vertex{1, {1}, {}, {}});
  const auto asked = parley::testing::sent<Fetch, Protocol>(validator_.receive({0}, Vertex{2, {0}, all_but(3), {}}));
  EXPECT_EQ(asked.size(), 1U);
  add({1, {1}, {}, {}});
  EXPECT_FALSE(state().kept.acked.contains({0}));
  add({1, {2}, {}, {}});
  EXPECT_EQ(state().kept.acked.at({0}).round, 2U);
  const auto answers = validator_.receive({0}, Fetch{1, {{1}, {3}}, {{2}}});
  EXPECT_EQ((parley::testing::sent<Certificate<Ack>, Protocol>(answers).size()), 1U);
  EXPECT_EQ((parley::testing::sent<CertifiedVertex, Protocol>(answers).size()), 1U);
}

TEST_F(BullsharkDag, RoundsAreDeletedOnceAnotherValidatorClaimsTheSameState) {
  while (round_ < 13) add_round();
  Claim claim = state().claims.at({3}).statement();
  ++claim.applied;
  validator_.receive({0}, sign_as<Protocol>({0}, claim));
  EXPECT_EQ(state().kept.dag.size(), 13U);
  --claim.applied;
  validator_.receive({1}, sign_as<Protocol>({1}, claim));
  EXPECT_EQ(state().kept.dag.size(), 2U);
  EXPECT_EQ(state().ordered.begin()->first, 12U);
}

}  // namespace
}  // namespace parley::bullshark
