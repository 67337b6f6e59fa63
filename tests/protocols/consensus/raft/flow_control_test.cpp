// What a leader sends while a large batch is in flight. tests/cli/overload_test.py has the throughput that follows.
#include <gtest/gtest.h>

#include "tests/protocols/consensus/raft/node.hpp"

namespace parley::raft::testing {
namespace {

// A leader with 200 entries of a kilobyte after its first, of which one batch is on its way to p1.
class RaftFlow : public ::testing::Test {
 protected:
  RaftFlow() {
    leader_.win();
    leader_.fire(FlowDue{});
    problems::RegisterOperation write;
    write.text = problems::TextOperation{"k", std::string(1000, 'v'), {}};
    for (ProcessId client = kP3; client.value < 203; ++client.value) leader_.receive(client, Request{1, write});
    first_ = accept();
  }

  // Returns the size of the next batch.
  std::size_t accept() {
    leader_.receive(kP1, Accepted{1, end_});
    end_ += sent().entries.size();
    return sent().entries.size();
  }
  AppendEntries sent() const { return leader_.sent<AppendEntries>(kP1).at(0); }

  Node leader_{{.clients = 200, .text_bytes = 1000}};
  Index end_ = 1;
  std::size_t first_ = 0;
};

TEST_F(RaftFlow, AHeartbeatOnlyAsksForTheBatchAndARefusalBringsItOnce) {
  leader_.fire(HeartbeatDue{});
  EXPECT_TRUE(sent().entries.empty());
  EXPECT_EQ(sent().prev_index, end_);
  for (int period = 0; period < 2; ++period, leader_.fire(FlowDue{})) {
    leader_.receive(kP1, Refused{1, end_, 1});
    EXPECT_EQ(sent().entries.size(), first_);
    leader_.receive(kP1, Refused{1, end_, 1});
    EXPECT_TRUE(leader_.silent());
  }
}

TEST_F(RaftFlow, AnAnswerToAPartSendsNothingTwice) {
  leader_.receive(kP1, Accepted{1, 2});
  EXPECT_TRUE(leader_.sent<AppendEntries>(kP1).empty());
}

TEST_F(RaftFlow, TheWindowGrowsUntilAPeriodPassesInSilence) {
  leader_.fire(FlowDue{});
  const std::size_t grown = accept();
  EXPECT_GT(grown, first_);
  leader_.fire(FlowDue{});
  leader_.fire(FlowDue{});
  EXPECT_EQ(accept(), grown / 2);
}

}  // namespace
}  // namespace parley::raft::testing
