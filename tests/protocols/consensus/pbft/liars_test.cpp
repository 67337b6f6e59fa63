// One replica against a liar that knows where it stands.
#include <gtest/gtest.h>

#include "tests/lone.hpp"
#include "tests/protocols/consensus/pbft/statements.hpp"
#include "tests/said.hpp"

namespace parley::pbft::testing {
namespace {

using LoneReplica = parley::testing::Lone<Protocol>;
using parley::testing::said;

// View 1, of which the primary knows a stable checkpoint and what was prepared behind it, and the others nothing.
NewView view_behind_checkpoint(const Config& config, Sequence stable, std::vector<Certificate> prepared) {
  ViewOpening opening{1, {sign_as(kP1, ViewReport{1, stable, prove(config, stable, {}), std::move(prepared)})}, {}};
  for (const ProcessId backup : {kP2, kP3}) opening.reports.push_back(sign_as(backup, ViewReport{1, 0, {}, {}}));
  for (const auto& [sequence, requests] : reissue(config, opening.reports).requests)
    opening.orderings.push_back(sign_as(kP1, Ordering{1, sequence, digest_of_requests(requests)}));
  return {sign_as(kP1, opening)};
}

TEST(LyingPrimary, CannotOrderAgainBelowTheCheckpointOfItsOpening) {
  const Config config{.checkpoint_interval = 2};
  LoneReplica behind(config, kP3);
  behind.receive(kP1, view_behind_checkpoint(config, 2, {}));
  EXPECT_EQ(said<Prepare>(behind.receive(kP1, propose(config, 1, 2, {put(kClient, 3, 1)}))).size(), 0U);
  EXPECT_EQ(said<Prepare>(behind.receive(kP1, propose(config, 1, 3, {put(kClient, 3, 1)}))).size(), 1U);
}

TEST(LyingPrimary, CannotReplaceWhatItsOpeningOrderedBeyondAReplicasWindow) {
  const Config config{.checkpoint_interval = 2};
  LoneReplica behind(config, kP3);
  const Requests prepared{put(kClient, 3, 1)};
  behind.receive(kP1, view_behind_checkpoint(config, 100, {certify(config, propose(config, 0, 101, prepared))}));
  behind.receive(kP0, StateTransfer{100, prove(config, 100, {}), {}});
  EXPECT_EQ(said<Prepare>(behind.receive(kP1, propose(config, 1, 101, {put(kClient, 4, 2)}))).size(), 0U);
  EXPECT_EQ(said<Prepare>(behind.receive(kP1, propose(config, 1, 101, prepared))).size(), 1U);
}

TEST(LyingPrimary, GainsNoTimeByOrderingOldRequests) {
  LoneReplica replica({}, kP3);
  const auto execute_first_request_at = [&](Sequence sequence) {
    const Executed executed{sequence, {put(kClient, 1, 1)}};
    replica.receive(kP0, executed);
    return replica.receive(kP1, executed);
  };
  execute_first_request_at(1);
  replica.receive(kClient, ClientRequest{put(kClient, 2, 1)});
  for (const auto& effect : execute_first_request_at(2))
    EXPECT_FALSE(std::holds_alternative<SetTimer<Protocol>>(effect));
  EXPECT_EQ(std::get<Replica>(replica.state().part).executed, 2U);
  EXPECT_TRUE(std::get<Replica>(replica.state().part).timing);
}

TEST(LyingBackup, HasNoReportOfAnOversizedBatchKept) {
  LoneReplica replica({}, kP3);
  replica.receive(kP1, Executed{1, Requests(100, put(kClient, 1, 1))});
  EXPECT_TRUE(std::get<Replica>(replica.state().part).reported.empty());
}

}  // namespace
}  // namespace parley::pbft::testing
