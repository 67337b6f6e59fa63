// Multi-decree Paxos by single steps of one server: each rule at its boundary.
#include <gtest/gtest.h>

#include "protocols/consensus/multi_paxos/multi_paxos.hpp"
#include "tests/lone.hpp"
#include "tests/said.hpp"

namespace parley::multi_paxos {
namespace {

using problems::ClientCommand;
using problems::RegisterCall;
using testing::Lone;
using testing::outputs;
using testing::said;
using testing::sent;

constexpr ProcessId kP0{0}, kP1{1}, kP2{2}, kP3{3}, kP4{4}, kClient{5};

Ballot ballot(std::uint64_t round, ProcessId proposer) {
  return {round, proposer};
}
Command put(std::uint32_t request) {
  return ClientCommand{kClient, request, {RegisterCall::kPut, 0, request, 0}};
}
Request ask(std::uint32_t request) {
  return {request, {RegisterCall::kPut, 0, request, 0}};
}

Config five() {
  Config config;
  config.n = 5;
  config.t = 2;
  config.max_batch = 2;
  config.window = 4;
  return config;
}

const Server& server(const Lone<Protocol>& lone) {
  return std::get<Server>(lone.state().part);
}

// Process 0 leads in ballot 1, with the promises of 1 and 2, which tell of these votes.
void lead(Lone<Protocol>& lone, const Votes& told = {}) {
  lone.fire(ElectionTimeout{});
  lone.receive(kP1, Promise{ballot(1, kP0), told});
  lone.receive(kP2, Promise{ballot(1, kP0), {}});
  ASSERT_EQ(server(lone).role, Role::kLeader);
}

TEST(MultiPaxosSteps, AnAcceptorPromisesLaterBallotsOnlyAndTellsItsVotes) {
  Lone<Protocol> acceptor(five(), kP4);
  acceptor.receive(kP1, Propose{ballot(1, kP1), 0, {put(1), put(2)}, 0});
  const auto promises = sent<Promise>(acceptor.receive(kP2, Prepare{ballot(2, kP2), 1}));
  ASSERT_EQ(promises.size(), 1U);
  ASSERT_EQ(promises[0].votes.size(), 1U) << "the candidate knows what was chosen in slot 1";
  EXPECT_EQ(promises[0].votes[0].command, put(2));
  EXPECT_EQ(promises[0].votes[0].ballot, ballot(1, kP1));
  EXPECT_TRUE(acceptor.receive(kP2, Prepare{ballot(2, kP2), 1}).empty()) << "a duplicate";
  const auto refused = sent<Refused>(acceptor.receive(kP1, Prepare{ballot(2, kP1), 1}));
  ASSERT_EQ(refused.size(), 1U);
  EXPECT_EQ(refused[0].promised, ballot(2, kP2));
}

TEST(MultiPaxosSteps, AnAcceptorVotesUnlessItPromisedMore) {
  Lone<Protocol> acceptor(five(), kP4);
  acceptor.receive(kP2, Prepare{ballot(2, kP2), 0});
  EXPECT_EQ(sent<Refused>(acceptor.receive(kP1, Propose{ballot(1, kP1), 0, {put(1)}, 0})).size(), 1U);
  EXPECT_TRUE(server(acceptor).votes.empty());
  EXPECT_EQ(sent<Accepted>(acceptor.receive(kP2, Propose{ballot(2, kP2), 0, {put(1)}, 0})).size(), 1U);
  const Effects<Protocol> again = acceptor.receive(kP2, Propose{ballot(2, kP2), 0, {put(1)}, 0});
  EXPECT_EQ(sent<Accepted>(again).size(), 1U) << "the first answer may have been lost";
  for (const Effect<Protocol>& effect : again) EXPECT_FALSE(std::holds_alternative<Persist<Protocol>>(effect));
}

TEST(MultiPaxosSteps, ACandidateNeedsAMajorityOfDifferentServers) {
  Lone<Protocol> candidate(five(), kP0);
  const auto prepare = said<Prepare>(candidate.fire(ElectionTimeout{}));
  ASSERT_EQ(prepare.size(), 1U);
  EXPECT_EQ(prepare[0].ballot, ballot(1, kP0));
  candidate.receive(kP1, Promise{ballot(1, kP0), {}});
  candidate.receive(kP1, Promise{ballot(1, kP0), {}});
  candidate.receive(kP2, Promise{ballot(3, kP0), {}});
  EXPECT_EQ(server(candidate).role, Role::kCandidate);
  candidate.receive(kP2, Promise{ballot(1, kP0), {}});
  EXPECT_EQ(server(candidate).role, Role::kLeader);
}

TEST(MultiPaxosSteps, ALeaderProposesTheLatestVotesAndFillsGapsWithNoOps) {
  Lone<Protocol> leader(five(), kP0);
  leader.receive(kP1, Propose{ballot(1, kP1), 0, {put(1)}, 0});
  leader.fire(ElectionTimeout{});
  const Ballot own = ballot(2, kP0);
  leader.receive(kP2, Promise{own, {{ballot(1, kP2), put(2)}, {}, {ballot(1, kP2), put(3)}}});
  const auto proposals = said<Propose>(leader.receive(kP3, Promise{own, {{ballot(1, kP1), put(1)}}}));
  ASSERT_EQ(proposals.size(), 2U) << "two commands in a message";
  EXPECT_EQ(proposals[0].commands, (Commands{put(2), std::nullopt}));
  EXPECT_EQ(proposals[1].after, 2U);
  EXPECT_EQ(proposals[1].commands, Commands{put(3)});
}

TEST(MultiPaxosSteps, SlotsAreChosenInAnyOrderAndExecutedInTheirs) {
  Lone<Protocol> leader(five(), kP0);
  lead(leader);
  leader.receive(kClient, ask(1));
  leader.receive(ProcessId{6}, ask(1));
  const Ballot own = ballot(1, kP0);
  leader.receive(kP1, Accepted{own, 1, 2});
  EXPECT_TRUE(outputs<problems::Applied>(leader.receive(kP2, Accepted{own, 1, 2})).empty());
  leader.receive(kP3, Accepted{own, 0, 1});
  EXPECT_TRUE(outputs<problems::Applied>(leader.receive(kP3, Accepted{own, 0, 1})).empty()) << "the same voter";
  const Effects<Protocol> effects = leader.receive(kP4, Accepted{own, 0, 1});
  EXPECT_EQ(outputs<problems::Applied>(effects).size(), 2U);
  EXPECT_EQ(sent<Reply>(effects).size(), 2U);
  EXPECT_TRUE(server(leader).accepted.empty());
}

TEST(MultiPaxosSteps, ARequestTakesOneSlotHoweverOftenItIsAsked) {
  Lone<Protocol> leader(five(), kP0);
  lead(leader);
  EXPECT_EQ(said<Propose>(leader.receive(kClient, ask(1))).size(), 1U);
  EXPECT_TRUE(leader.receive(kClient, ask(1)).empty());
  leader.receive(kP1, Accepted{ballot(1, kP0), 0, 1});
  leader.receive(kP2, Accepted{ballot(1, kP0), 0, 1});
  const Effects<Protocol> again = leader.receive(kClient, ask(1));
  EXPECT_EQ(sent<Reply>(again).size(), 1U);
  EXPECT_TRUE(said<Propose>(again).empty());
}

TEST(MultiPaxosSteps, TheWindowBoundsWhatIsUnderWay) {
  Lone<Protocol> leader(five(), kP0);
  lead(leader);
  for (std::uint32_t client = 5; client < 9; ++client)
    EXPECT_EQ(said<Propose>(leader.receive(ProcessId{client}, ask(1))).size(), 1U);
  EXPECT_TRUE(leader.receive(ProcessId{9}, ask(1)).empty());
  Lone<Protocol> acceptor(five(), kP4);
  EXPECT_TRUE(acceptor.receive(kP0, Propose{ballot(1, kP0), 5, {put(1)}, 5}).empty());
}

TEST(MultiPaxosSteps, WhatIsChosenIsKnownFromVotesOfTheSameBallotAlone) {
  Lone<Protocol> follower(five(), kP4);
  follower.receive(kP0, Propose{ballot(1, kP0), 0, {put(1), put(2)}, 0});
  const auto executed = outputs<problems::Applied>(follower.receive(kP0, Heartbeat{ballot(1, kP0), 1}));
  ASSERT_EQ(executed.size(), 1U);
  EXPECT_EQ(executed[0].command, put(1));
  const Effects<Protocol> effects = follower.receive(kP1, Heartbeat{ballot(2, kP1), 2});
  EXPECT_TRUE(outputs<problems::Applied>(effects).empty()) << "slot 2 may hold something else by now";
  const auto missing = sent<Missing>(effects);
  ASSERT_EQ(missing.size(), 1U);
  EXPECT_EQ(missing[0].chosen, 1U);
  const auto learned = outputs<problems::Applied>(follower.receive(kP1, Propose{ballot(2, kP1), 1, {put(3)}, 2}));
  ASSERT_EQ(learned.size(), 1U);
  EXPECT_EQ(learned[0].command, put(3));
}

TEST(MultiPaxosSteps, WhoWasAwayIsBroughtUpToDateBatchByBatch) {
  Lone<Protocol> leader(five(), kP0), away(five(), kP4);
  lead(leader);
  for (std::uint32_t request = 1; request <= 5; ++request) {
    leader.receive(kClient, ask(request));
    for (const ProcessId voter : {kP1, kP2}) leader.receive(voter, Accepted{ballot(1, kP0), request - 1, request});
  }
  auto missing = sent<Missing>(away.receive(kP0, said<Heartbeat>(leader.fire(HeartbeatDue{})).at(0)));
  int exchanges = 0;
  for (; !missing.empty(); ++exchanges) {
    const auto proposals = sent<Propose>(leader.receive(kP4, missing[0]));
    ASSERT_EQ(proposals.size(), 1U);
    missing = sent<Missing>(away.receive(kP0, proposals[0]));
    EXPECT_TRUE(sent<Missing>(away.receive(kP0, proposals[0])).empty()) << "a copy sets off nothing";
  }
  EXPECT_EQ(exchanges, 3);
  EXPECT_EQ(server(away).chosen, 5U);
  EXPECT_EQ(server(away).machine.registers, server(leader).machine.registers);
}

TEST(MultiPaxosSteps, WhoLacksTooMuchDoesNotLead) {
  Lone<Protocol> acceptor(five(), kP4);
  for (Slot slot = 1; slot <= 5; ++slot)
    acceptor.receive(kP0, Propose{ballot(1, kP0), slot - 1, {put(static_cast<std::uint32_t>(slot))}, slot - 1});
  acceptor.receive(kP0, Heartbeat{ballot(1, kP0), 5});
  EXPECT_TRUE(acceptor.receive(kP1, Prepare{ballot(2, kP1), 0}).empty());
  EXPECT_EQ(sent<Promise>(acceptor.receive(kP1, Prepare{ballot(3, kP1), 1})).size(), 1U);
}

TEST(MultiPaxosSteps, ACandidateThatLacksTooMuchIsOutbid) {
  Lone<Protocol> acceptor(five(), kP4);
  for (Slot slot = 1; slot <= 5; ++slot)
    acceptor.receive(kP0, Propose{ballot(1, kP0), slot - 1, {put(static_cast<std::uint32_t>(slot))}, slot - 1});
  acceptor.receive(kP0, Heartbeat{ballot(1, kP0), 5});
  EXPECT_TRUE(acceptor.receive(kP1, Prepare{ballot(9, kP1), 0}).empty());
  acceptor.fire(ElectionTimeout{});
  EXPECT_EQ(server(acceptor).promised, ballot(10, kP4));
}

TEST(MultiPaxosSteps, AttemptsInVainWaitLongerAndLongerUntilALeaderIsHeard) {
  Lone<Protocol> rival(five(), kP0);
  const auto wait = [](const Effects<Protocol>& effects) {
    std::uint64_t least = 0;
    for (const Effect<Protocol>& effect : effects)
      if (const auto* set = std::get_if<SetTimer<Protocol>>(&effect)) least = set->after.least.count;
    return least;
  };
  const std::uint64_t once = wait(rival.first());
  EXPECT_EQ(wait(rival.fire(ElectionTimeout{})), 2 * once);
  EXPECT_EQ(wait(rival.receive(kP1, Refused{ballot(7, kP1)})), 2 * once);
  EXPECT_EQ(server(rival).role, Role::kFollower);
  const Effects<Protocol> again = rival.fire(ElectionTimeout{});
  EXPECT_EQ(wait(again), 4 * once);
  EXPECT_EQ(said<Prepare>(again).at(0).ballot, ballot(8, kP0)) << "above all that it has heard of";
  EXPECT_EQ(wait(rival.receive(kP1, Heartbeat{ballot(9, kP1), 0})), once);
}

TEST(MultiPaxosSteps, ALeaderGivesWayToALaterBallot) {
  for (const Protocol::Message& message :
       {Protocol::Message(Prepare{ballot(2, kP1), 0}), Protocol::Message(Refused{ballot(2, kP1)}),
        Protocol::Message(Heartbeat{ballot(2, kP1), 0}), Protocol::Message(Propose{ballot(2, kP1), 0, {put(1)}, 0})}) {
    Lone<Protocol> leader(five(), kP0);
    lead(leader);
    leader.receive(kP1, message);
    EXPECT_EQ(server(leader).role, Role::kFollower) << message.index();
    EXPECT_TRUE(said<Propose>(leader.receive(kClient, ask(1))).empty());
  }
}

TEST(MultiPaxosSteps, PromisesVotesAndWhatIsChosenOutliveACrash) {
  const Config config = five();
  world::Stepper<Protocol> stepper(config);
  world::LocalState<Protocol> local;
  Choices choices;
  stepper.start(kP4, local, choices);
  stepper.deliver(kP4, local, kP0, Propose{ballot(1, kP0), 0, {put(1), put(2)}, 0}, choices);
  stepper.deliver(kP4, local, kP0, Propose{ballot(1, kP0), 2, {put(3)}, 2}, choices);
  stepper.deliver(kP4, local, kP0, Propose{ballot(1, kP0), 3, {put(4)}, 3}, choices);
  stepper.deliver(kP4, local, kP1, Prepare{ballot(5, kP1), 3}, choices);
  world::Stepper<Protocol>::crash(local);
  const auto restored = outputs<problems::Restored>(stepper.start(kP4, local, choices));
  ASSERT_EQ(restored.size(), 1U);
  EXPECT_EQ(restored[0].index, 2U) << "as of the last vote";
  const Server& after = std::get<Server>(local.state.part);
  EXPECT_EQ(after.machine.registers.at(0), 2U);
  EXPECT_EQ(after.promised, ballot(5, kP1));
  EXPECT_EQ(after.votes.size(), 4U);
}

TEST(MultiPaxosSteps, ParametersThatMakeNoSense) {
  const auto refused = [](auto change) {
    Config config;
    change(config);
    const std::optional<ConfigProblem> problem = Protocol::validate(config);
    return problem ? problem->parameter : "";
  };
  EXPECT_EQ(refused([](Config&) {}), "");
  EXPECT_EQ(refused([](Config& config) { config.n = 2; }), "n");
  EXPECT_EQ(refused([](Config& config) { config.promise_quorum = 4; }), "promise_quorum");
  EXPECT_EQ(refused([](Config& config) { config.accept_quorum = 4; }), "accept_quorum");
  EXPECT_EQ(refused([](Config& config) { config.heartbeat_ticks = 0; }), "heartbeat_ticks");
  EXPECT_EQ(refused([](Config& config) { config.election_ticks_min = 50; }), "election_ticks_min");
  EXPECT_EQ(refused([](Config& config) { config.election_ticks_max = 100; }), "election_ticks_max");
  EXPECT_EQ(refused([](Config& config) { config.retry_ticks = 0; }), "retry_ticks");
  EXPECT_EQ(refused([](Config& config) { config.max_batch = 0; }), "max_batch");
  EXPECT_EQ(refused([](Config& config) { config.window = 0; }), "window");
  EXPECT_EQ(refused([](Config& config) { config.keys = 0; }), "keys");
}

}  // namespace
}  // namespace parley::multi_paxos
