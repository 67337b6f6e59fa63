// One replica against a liar that knows where it stands.
#include <gtest/gtest.h>

#include "tests/lone.hpp"
#include "tests/protocols/consensus/hotstuff/statements.hpp"

namespace parley::hotstuff::testing {
namespace {

using LoneReplica = parley::testing::Lone<Protocol>;

TEST(Fetching, IsNotBegunAnewByEveryCertificate) {
  LoneReplica behind({}, kP3);
  const Block first{1, 0, first_digest(), {}};
  const Block second{2, 1, digest_of(first), {}};
  const Advance tip{certify({}, 2, digest_of(second))};
  behind.receive(kP0, tip);
  behind.receive(kP0, Blocks{{second}});
  behind.receive(kP1, tip);
  behind.receive(kP0, Blocks{{first}});
  EXPECT_EQ(std::get<Replica>(behind.state().part).highest.view, 2U);
}

TEST(Fetching, AShortAnswerDoesNotSpoilAWholeOne) {
  LoneReplica behind({}, kP3);
  const Block first{1, 0, first_digest(), {}};
  const Block second{2, 1, digest_of(first), {}};
  behind.receive(kP1, Advance{certify({}, 2, digest_of(second))});
  behind.receive(kP0, Blocks{{second}});
  behind.receive(kP1, Blocks{{second, first}});
  EXPECT_EQ(std::get<Replica>(behind.state().part).highest.view, 2U);
}

void time_out(LoneReplica& replica) {
  replica.receive(kClient, ClientRequest{sign_as(kClient, Request{1, {problems::RegisterCall::kPut, 0, 1, 0}})});
  replica.fire(ViewTimeout{});
}

TEST(Fetching, IsNotDivertedToAnEarlierBlock) {
  const Block first{1, 0, first_digest(), {}};
  const Block second{2, 1, digest_of(first), {}};
  const Certificate old = certify({}, 1, digest_of(first));
  for (const Protocol::Message& diversion : {Protocol::Message(Advance{old}), {Proposal{second, old, {}}}}) {
    LoneReplica behind({}, kP3);
    time_out(behind);
    behind.receive(kP2, Advance{certify({}, 2, digest_of(second))});
    behind.receive(leader_of({}, 2), diversion);
    behind.receive(kP2, Blocks{{second, first}});
    EXPECT_EQ(std::get<Replica>(behind.state().part).highest.view, 2U);
  }
}

TEST(Fetching, KeepsItsPartOfTheBranchAndAsksEverybodyForTheRest) {
  LoneReplica behind({.checkpoint_interval = 8}, kP3);
  time_out(behind);
  const Block first{1, 0, first_digest(), {}};
  const Block second{2, 1, digest_of(first), {}};
  const Advance tip{certify({}, 2, digest_of(second))};
  behind.receive(kP0, tip);
  behind.receive(kP0, Blocks{{second}});
  const Effects<Protocol> effects = behind.receive(kP0, tip);
  ASSERT_EQ(effects.size(), 1U);
  EXPECT_EQ(std::get<FetchBlock>(std::get<Broadcast<Protocol>>(effects[0]).message).block, digest_of(first));
  behind.receive(kP1, Blocks{{first}});
  EXPECT_EQ(std::get<Replica>(behind.state().part).highest.view, 2U);
}

TEST(LyingLeader, HasTwoBlocksOfAViewKeptAtMost) {
  LoneReplica replica({}, kP3);
  for (std::uint32_t number = 1; number <= 50; ++number) {
    const auto request = sign_as(kClient, Request{number, {problems::RegisterCall::kPut, 0, 1, 0}});
    replica.receive(leader_of({}, 1), Proposal{{1, 0, first_digest(), {request}}, certify({}, 0, first_digest()), {}});
  }
  EXPECT_EQ(std::get<Replica>(replica.state().part).blocks.size(), 1U + 2U);
}

}  // namespace
}  // namespace parley::hotstuff::testing
