// Single-server membership changes, rule by rule.
#include <gtest/gtest.h>

#include "protocols/consensus/raft/membership.hpp"
#include "protocols/core/codec.hpp"
#include "protocols/core/equal.hpp"
#include "protocols/core/print.hpp"
#include "tests/protocols/consensus/raft/node.hpp"

namespace parley::raft::testing::membership {
namespace {

constexpr ProcessId kOperator{4}, kOtherOperator{5};
constexpr Config kOneSpare{.n = 4, .clients = 2, .spares = 1};

Request change(std::uint32_t request, ProcessId server, MemberRole role) {
  return {request, operation_of({server, role})};
}

Entry change_entry(Term term, ProcessId server, MemberRole role) {
  return {term, Command{kOperator, 1, operation_of({server, role})}};
}

void accept_all(Node& leader, ProcessId follower) {
  leader.receive(follower, Accepted{leader.server().term, leader.server().log.last_index()});
}

TEST(RaftMembership, AChangeWaitsForAnEntryOfTheTermAndForTheChangeBefore) {
  Node node(kOneSpare);
  node.win();
  node.receive(kOperator, change(1, kP3, MemberRole::kLearner));
  EXPECT_TRUE(node.silent());
  accept_all(node, kP1);
  node.receive(kOperator, change(1, kP3, MemberRole::kLearner));
  EXPECT_EQ(node.sent<AppendEntries>(kP3).size(), 1U);
  node.receive(kOtherOperator, change(1, kP2, MemberRole::kNone));
  EXPECT_TRUE(node.silent());
}

TEST(RaftMembership, ALearnerCountsOnlyOnceItIsPromoted) {
  Node node(kOneSpare);
  node.win();
  accept_all(node, kP1);
  node.receive(kOperator, change(1, kP3, MemberRole::kLearner));
  accept_all(node, kP1);
  node.receive(kOperator, change(2, kP3, MemberRole::kVoter));
  EXPECT_TRUE(node.silent()) << "it has not caught up";
  node.receive(kOtherOperator, Request{1, {.value = 7}});
  accept_all(node, kP3);
  EXPECT_EQ(node.server().commit, 2U);
  node.receive(kOperator, change(2, kP3, MemberRole::kVoter));
  accept_all(node, kP1);
  EXPECT_EQ(node.server().commit, 3U) << "the promotion needs three of four";
  accept_all(node, kP3);
  EXPECT_EQ(node.server().commit, 4U);
}

TEST(RaftMembership, AVoterLeavesOnlyIfAMajorityOfTheOthersTakesPart) {
  for (const MemberRole role : {MemberRole::kNone, MemberRole::kLearner})
    for (const ProcessId leaver : {kP0, kP1, kP2}) {
      Node node(kOneSpare);
      node.win();
      accept_all(node, kP1);
      node.receive(kOperator, change(1, leaver, role));
      EXPECT_EQ(is_voter(node.server(), leaver), leaver != kP2) << "p2 may have yet to join";
      accept_all(node, kP2);
      node.receive(kOperator, change(1, leaver, role));
      EXPECT_FALSE(is_voter(node.server(), leaver));
    }
}

TEST(RaftMembership, ARemovedLeaderDoesNotCountItselfAndStepsDown) {
  Node node(kOneSpare);
  node.win();
  accept_all(node, kP1);
  accept_all(node, kP2);
  node.receive(kOperator, change(1, kP0, MemberRole::kNone));
  accept_all(node, kP1);
  EXPECT_EQ(node.server().commit, 1U);
  accept_all(node, kP2);
  EXPECT_EQ(node.sent<Reply>(kOperator).size(), 1U);
  EXPECT_EQ(node.server().role, Role::kFollower);
  node.fire(ElectionTimeout{});
  EXPECT_TRUE(node.silent());
}

TEST(RaftMembership, AVoterStandsUntilItsRemovalIsCommittedWithoutItsOwnVote) {
  Node node(kOneSpare);
  node.receive(kP1, AppendEntries{1, 0, 0, {change_entry(1, kP0, MemberRole::kNone)}, 0});
  node.fire(ElectionTimeout{});
  for (const ProcessId voter : {kP1, kP3}) node.receive(voter, Vote{2, true});
  EXPECT_EQ(node.server().role, Role::kCandidate);
  node.receive(kP2, Vote{2, true});
  EXPECT_EQ(node.server().role, Role::kLeader);
}

TEST(RaftMembership, ALearnerStandsInForACandidateThatNeedsItsVoteAndHasAnOlderLog) {
  for (const bool pre_vote : {false, true}) {
    Config config = kOneSpare;
    config.pre_vote = pre_vote;
    Node node(config);
    node.receive(kP1, AppendEntries{2, 0, 0, {change_entry(1, kP0, MemberRole::kLearner), {2, {}}}, 1});
    node.fire(ElectionTimeout{});
    const auto ask = [&](const RequestVote& vote) {
      pre_vote ? node.receive(kP2, PreVote{vote}) : node.receive(kP2, vote);
    };
    ask({3, 0, 0});
    EXPECT_EQ(node.server().role, Role::kFollower) << "that candidate lacks a committed entry";
    ask({3, 2, 2});
    EXPECT_EQ(node.server().role, Role::kFollower) << "that candidate can win";
    ask({4, 5, 1});
    const Term term = pre_vote ? 3 : 5;
    for (const ProcessId voter : {kP1, kP2}) node.receive(voter, PreVoteGranted{term});
    node.receive(kP1, Vote{term, true});
    EXPECT_EQ(node.server().role, Role::kCandidate) << "its own vote does not count";
    node.receive(kP2, Vote{term, true});
    EXPECT_EQ(node.server().role, Role::kLeader);
    for (const ProcessId voter : {kP1, kP2}) accept_all(node, voter);
    EXPECT_EQ(node.server().commit, 3U);
    EXPECT_EQ(node.server().role, Role::kFollower);
  }
}

TEST(RaftMembership, ItFollowsTruncationsSnapshotsAndRestarts) {
  Node node(kOneSpare);
  node.receive(kP1, AppendEntries{1, 0, 0, {change_entry(1, kP3, MemberRole::kVoter)}, 0});
  node.start();
  EXPECT_TRUE(is_voter(node.server(), kP3));
  node.receive(kP2, AppendEntries{2, 0, 0, entries({2}), 0});
  EXPECT_FALSE(is_voter(node.server(), kP3));
  Snapshot snapshot{5, 2, {}};
  execute(snapshot.machine, *change_entry(2, kP1, MemberRole::kNone).command);
  node.receive(kP2, InstallSnapshot{2, snapshot});
  EXPECT_FALSE(is_member(node.server(), kP1));
  node.start();
  EXPECT_FALSE(is_member(node.server(), kP1));
}

TEST(RaftMembership, AStrangerDeposesNoLeaderAndTheLastVoterStays) {
  Node node({.n = 4, .t = 0, .spares = 3});
  node.win();
  node.receive(kP3, RequestVote{9, 9, 9});
  EXPECT_EQ(node.server().role, Role::kLeader);
  node.receive(kOperator, change(1, kP0, MemberRole::kNone));
  EXPECT_TRUE(node.silent());
}

TEST(RaftMembership, AFollowerThatLostItsLogIsSentItAgain) {
  Node node;
  node.win();
  accept_all(node, kP1);
  node.receive(kP1, Refused{1, 1, 0});
  ASSERT_TRUE(node.sets(LogLost{}));
  node.fire(LogLost{kP1, 1});
  node.fire(HeartbeatDue{});
  EXPECT_EQ(node.sent<AppendEntries>(kP1).at(0).prev_index, 0U);
}

TEST(RaftMembership, ALateRefusalCostsAnAdvancingFollowerNothing) {
  Node node;
  node.win();
  accept_all(node, kP1);
  node.receive(kP1, Refused{1, 1, 0});
  EXPECT_EQ(node.server().progress[kP1].match, 1U);
  node.receive(kP3, Request{1, {problems::RegisterCall::kPut, 0, 1, 0}});
  accept_all(node, kP1);
  node.fire(LogLost{kP1, 1});
  EXPECT_EQ(node.server().progress[kP1].match, 2U);
}

struct Released {
  std::uint32_t before = 0;
  std::uint64_t after = 0;
};
struct Extended {
  std::uint32_t before = 0;
  Added<Membership> added;
  std::uint64_t after = 0;
};

// 128 is encoded as 80 01, which begins like the marker.
TEST(AddedField, IsInvisibleWhileEmptyAndRoundTripsOtherwise) {
  Extended value{1, {}, 128};
  EXPECT_EQ(encode(value), encode(Released{1, 128}));
  EXPECT_EQ(hash128(value), hash128(Released{1, 128}));
  EXPECT_EQ(to_text(value), "Extended{before: 1, after: 128}");
  EXPECT_TRUE(equal(decode<Extended>(encode(value)).value.value(), value));
  value.added.emplace().voters = {kP1};
  EXPECT_NE(hash128(value), hash128(Released{1, 128}));
  EXPECT_EQ(reflect::bytes_of(reflect::const_ref(value), {std::byte{kCodecVersion}}), encode(value));
  EXPECT_TRUE(equal(decode<Extended>(encode(value)).value.value(), value));
}

}  // namespace
}  // namespace parley::raft::testing::membership
