// Founding: its two proofs, and every order of booting after any one disk is lost.
#include "protocols/consensus/raft/founding.hpp"

#include <algorithm>
#include <deque>
#include <gtest/gtest.h>
#include <map>

#include "protocols/consensus/raft/joining.hpp"
#include "protocols/consensus/raft/member_registers.hpp"
#include "tests/protocols/consensus/raft/node.hpp"

namespace parley::raft::testing {
namespace {

Durable empty_folder(FolderId id, Added<Past> past = Past::kUnknown) {
  Durable durable;
  durable.folder.emplace().id = id;
  durable.folder->past = std::move(past);
  return durable;
}

TEST(RaftFounding, ACensusNeedsEveryServerToNameTheSameFolders) {
  Node node({.guard_folders = true}, kP0, empty_folder(1));
  const Census before{{{kP0, 1}, {kP1, 2}, {kP2, 3}}};
  const Census after{{{kP0, 1}, {kP1, 2}, {kP2, 4}}};
  node.receive(kP2, before);
  node.receive(kP1, before);
  node.receive(kP2, after);
  node.fire(FoundingDue{});
  EXPECT_TRUE(awaits_confirmation(node.server())) << "p1 may have founded with the folder that p2 has lost";
  node.receive(kP1, after);
  EXPECT_TRUE(has_rejoined(node.server()));
}

TEST(RaftFounding, OnlyAConfirmedFolderCountsTowardsAMajority) {
  Node node({.guard_folders = true}, kP0, empty_folder(1));
  node.receive(kP1, Join{2});
  EXPECT_TRUE(node.sent<JoinReply>(kP1).empty());
  node.receive(kP1, JoinReply{1, 2});
  node.fire(FoundingDue{});
  EXPECT_TRUE(is_joining(node.server()));
  node.fire(FirstStartConfirmed{});
  EXPECT_TRUE(has_rejoined(node.server()));
}

TEST(RaftFounding, AClientThatHasMetTwoClustersTakesNoAnswer) {
  for (const FolderId other : {2, 9}) {
    Node client({.guard_folders = true}, kP3);
    client.fire(SurveyDue{});
    client.receive(kP0, Hello{{3, 3, {{kP0, 1}, {kP1, 2}}}, true});
    client.fire(RetryDue{});
    ASSERT_EQ(client.sent<Hello>(kP1).size(), 1U);
    client.receive(kP1, Hello{{3, 3, {{kP1, other}, {kP2, 3}}}, true});
    client.receive(kP1, Reply{1, {}});
    EXPECT_EQ(client.emitted<problems::Responded>().size(), other == 2 ? 1U : 0U);
  }
}

// Hosts whose messages arrive at once, and a client that asks all of them.
class Hosts {
 public:
  Hosts(std::uint32_t servers, std::uint32_t spares)
      : config_{.n = servers, .t = 0, .keys = 99, .spares = spares, .guard_folders = true} {
    for (ProcessId id{0}; id.value < servers; ++id.value) lose_disk(id);
    for (ProcessId id{0}; id.value < servers; ++id.value) boot(id);
  }

  void lose_disk(ProcessId id, Added<Past> past = Past::kUnknown) {
    disks_[id] = empty_folder(++folders_, std::move(past));
  }
  void cut_power() {
    for (const auto& [id, node] : running_) disks_[id] = node.durable();
    running_.clear();
  }
  // Then every timeout passes several times.
  void boot(ProcessId host) {
    running_.try_emplace(host, config_, host, disks_.at(host));
    settle(host);
    const std::vector<Protocol::Timer> timers{JoinDue{},         JoinDue{}, JoinDue{}, FoundingDue{},
                                              ElectionTimeout{}, JoinDue{}, JoinDue{}, HeartbeatDue{}};
    for (std::size_t step = 0; step < 3 * timers.size(); ++step) {
      for (auto& [id, node] : running_) {
        node.fire(timers[step % timers.size()]);
        settle(id);
      }
    }
  }

  // One answer from each server that leads.
  std::vector<std::uint64_t> ask(const problems::RegisterOperation& operation) {
    ++requests_;
    answers_.clear();
    for (auto& [id, node] : running_) {
      node.receive(ProcessId{config_.n}, Request{requests_, operation});
      settle(id);
    }
    return answers_;
  }
  void change(ProcessId server, MemberRole role) { EXPECT_EQ(ask(operation_of({server, role})).size(), 1U); }

 private:
  struct Packet {
    ProcessId from;
    ProcessId to;
    Protocol::Message message;
  };

  void post(ProcessId from) {
    const auto send = [&](const ProcessSet& receivers, const Protocol::Message& message) {
      receivers.for_each([&](ProcessId to) { packets_.push_back({from, to, message}); });
    };
    for (const Effect<Protocol>& effect : running_.at(from).effects()) {
      if (const auto* one = std::get_if<Send<Protocol>>(&effect)) send({one->to}, one->message);
      if (const auto* some = std::get_if<Multicast<Protocol>>(&effect)) send(some->to, some->message);
      if (const auto* all = std::get_if<Broadcast<Protocol>>(&effect)) send(ProcessSet::first(config_.n), all->message);
    }
  }

  void settle(ProcessId first) {
    for (post(first); !packets_.empty(); packets_.pop_front()) {
      const auto& [from, to, message] = packets_.front();
      if (const auto* reply = std::get_if<Reply>(&message); reply != nullptr && reply->request == requests_)
        answers_.push_back(reply->result.value);
      if (to == from || !running_.contains(to)) continue;
      running_.at(to).receive(from, message);
      post(to);
    }
  }

  Config config_;
  std::map<ProcessId, Durable> disks_;
  std::map<ProcessId, Node> running_;
  std::deque<Packet> packets_;
  std::vector<std::uint64_t> answers_;
  FolderId folders_ = 0;
  std::uint32_t requests_ = 0;
};

// All spares become voters. In a repaired cluster, server 0 is then removed and emptied.
struct Career {
  std::uint32_t servers = 3;
  std::uint32_t spares = 0;
  bool is_repaired = false;
};

// `past` is what emptied servers take their folders for.
bool keeps_writes(const Career& career, ProcessId lost, const std::vector<ProcessId>& order, const Added<Past>& past) {
  Hosts hosts(career.servers, career.spares);
  for (ProcessId id{career.servers - career.spares}; id.value < career.servers; ++id.value)
    for (const MemberRole role : {MemberRole::kLearner, MemberRole::kVoter}) hosts.change(id, role);
  std::vector<std::uint32_t> acknowledged;
  const auto write = [&](std::uint32_t key) {
    if (!hosts.ask({problems::RegisterCall::kPut, key, 2}).empty()) acknowledged.push_back(key);
  };
  write(career.servers);
  if (career.is_repaired) hosts.change(kP0, MemberRole::kNone);
  hosts.cut_power();
  if (career.is_repaired) hosts.lose_disk(kP0, past);
  hosts.lose_disk(lost, past);
  for (const ProcessId id : order) {
    hosts.boot(id);
    write(id.value);
  }
  return acknowledged.size() >= 2 && std::ranges::all_of(acknowledged, [&](std::uint32_t key) {
           return hosts.ask({problems::RegisterCall::kGet, key}) == std::vector<std::uint64_t>{2};
         });
}

int orders_with_a_loss(const Career& career, const Added<Past>& past) {
  std::vector<ProcessId> order;
  for (ProcessId id{0}; id.value < career.servers; ++id.value) order.push_back(id);
  int losses = 0;
  do {
    for (const ProcessId lost : order) losses += keeps_writes(career, lost, order, past) ? 0 : 1;
  } while (std::next_permutation(order.begin(), order.end()));
  return losses;
}

TEST(RaftFounding, WithAnyOneDiskLostEveryOrderOfBootingKeepsEveryWrite) {
  for (const Career career : {Career{3, 0}, {4, 0}, {3, 2}, {4, 3}, {5, 2}, {4, 1, true}, {4, 3, true}})
    EXPECT_EQ(orders_with_a_loss(career, Past::kUnknown), 0) << career.servers << " " << career.spares;
}

TEST(RaftFounding, TheSameOrdersLoseWritesIfEmptiedServersPassForNew) {
  for (const Career career : {Career{3, 2}, {4, 1, true}}) EXPECT_GT(orders_with_a_loss(career, {}), 0);
}

}  // namespace
}  // namespace parley::raft::testing
