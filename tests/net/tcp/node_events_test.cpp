// Events follow from counters, one for each kind however much happened.
#include "net/tcp/node_events.hpp"

#include <algorithm>
#include <gtest/gtest.h>
#include <string>

namespace parley::tcp {
namespace {

std::string told(const NodeMetrics& before, const NodeMetrics& now) {
  std::string text;
  for (const NodeEvent& event : events_between(before, now, 0)) text += event.name + event.fields.dump() + "\n";
  return text;
}

TEST(NodeEvents, NothingNewIsNoEvent) {
  NodeMetrics metrics;
  metrics.transport.peers.resize(3);
  metrics.bad_messages = 7;
  metrics.steps = 100;
  EXPECT_EQ(told(metrics, metrics), "");
}

TEST(NodeEvents, CountWhatHappenedSince) {
  NodeMetrics before;
  before.transport.peers.resize(3);
  NodeMetrics now = before;
  before.bad_signatures = 2;
  now.bad_signatures = 1002;
  now.envelopes.rejected[static_cast<std::size_t>(wire::Reject::kVersion)] = 3;
  now.transport.refusals[static_cast<std::size_t>(Refusal::kWrongKey)] = 5;
  now.transport.peers[1].refusals[static_cast<std::size_t>(Refusal::kWrongKey)] = 5;
  now.transport.peers[2].up = true;
  now.transport.peers[1].dropped = 4;
  now.gauges = {{"term", 2}, {"commit_index", 40}};
  EXPECT_EQ(
      told(before, now),
      "dropped{\"peer\":1,\"count\":4}\n"
      "peer_up{\"peer\":2}\n"
      "rejected{\"reason\":\"signature\",\"do\":\"if keys were revoked and nothing commits, restore the cluster "
      "file\",\"count\":1000}\n"
      "rejected{\"reason\":\"envelope_version\",\"count\":3}\n"
      "refused{\"reason\":\"wrong_key\",\"count\":5,\"claims_to_be\":[1],\"do\":\"compare its key and number with "
      "the cluster file of this node\"}\n"
      "state{\"term\":2}\n");
  EXPECT_EQ(told(now, before), "peer_down{\"peer\":2}\n");
}

// A node that never came is told of as well, ever more rarely; a client may stay away.
TEST(NodeEvents, APeerThatStaysAwayIsNamedWithWhatToDo) {
  using std::chrono::milliseconds;
  NodeMetrics then;
  then.transport.peers.resize(3);
  then.transport.node_count = 2;
  NodeMetrics now = then;
  const auto away = [&](int before, int after) {
    for (const PeerIndex peer : {1U, 2U}) {
      then.transport.peers[peer].down_for = milliseconds(before);
      now.transport.peers[peer].down_for = milliseconds(after);
    }
    return told(then, now);
  };
  EXPECT_EQ(away(0, 500), "");
  EXPECT_NE(away(1900, 2400).find("peer_down{\"peer\":1,\"seconds\":2,\"do\":\"it dials this node"), std::string::npos);
  now.transport.peers[1].dialled = true;
  now.transport.peers[1].trouble = Refusal::kUnreachable;
  EXPECT_NE(away(3900, 4400).find("\"reason\":\"unreachable\",\"seconds\":4,\"do\":\"check that it runs"),
            std::string::npos);
  EXPECT_EQ(away(4400, 7900), "");
}

// As a state that its owner tries to send for ever.
TEST(NodeEvents, AMessageBeyondTheLimitIsToldEverMoreRarely) {
  NodeMetrics before;
  before.sent = before.envelopes.encoded = 40;
  NodeMetrics now = before;
  std::string events;
  for (int look = 0; look < 100; ++look, before = now) {
    now.sent += 3;
    now.envelopes.encoded += 2;
    events += told(before, now);
  }
  EXPECT_TRUE(events.starts_with("too_long{\"count\":1,\"do\":\"a lagging node may not catch up")) << events;
  EXPECT_EQ(std::count(events.begin(), events.end(), '\n'), 7) << events;
}

TEST(NodeEvents, AFullDiskSaysWhatToDo) {
  NodeMetrics before;
  NodeMetrics full;
  full.log.full = 1;
  full.log.waiting = 2;
  EXPECT_NE(told(before, full).find("free disk space"), std::string::npos);
  NodeMetrics still = full;
  still.log.full = 6;
  EXPECT_EQ(told(full, still), "") << "once is enough";
  NodeMetrics over = full;
  over.log.full = 0;
  EXPECT_EQ(told(full, over), "disk_has_room{}\n") << "though it is written to";
  EXPECT_EQ(told(over, over), "");
}

}  // namespace
}  // namespace parley::tcp
