// Servers that return from backups. The oracle knows nothing of the rules: no index is ever applied with two entries,
// and no term has two leaders.
#include "protocols/consensus/raft/restoring.hpp"

#include <algorithm>
#include <gtest/gtest.h>
#include <map>

#include "protocols/consensus/raft/divergence.hpp"
#include "protocols/consensus/raft/joining.hpp"
#include "protocols/consensus/raft/member_registers.hpp"
#include "protocols/core/copied_log.hpp"
#include "tests/protocols/consensus/raft/node.hpp"
#include "tests/sample_size.hpp"

namespace parley::raft::testing {
namespace {

class Servers {
 public:
  // Unless `tells_copies`, a copy starts as after a crash.
  Servers(std::uint32_t n, std::uint64_t seed, bool tells_copies = true)
      : config_{.n = n, .t = 0, .keys = 99, .snapshot_entries = seed % 3 == 0 ? 1000 : seed % 3, .guard_folders = true},
        rng_(seed),
        tells_copies_(tells_copies) {
    Durable founded;
    founded.folder.emplace().origin = Origin{n, n, {{kP0, 1}}};
    founded.folder->id = 1;
    for (ProcessId id{0}; id.value < n; ++id.value) boot(id, founded, false);
    backups_ = disks_;
  }

  const std::string& failure() const { return failure_; }
  std::size_t applied() const { return applied_.size(); }
  std::uint64_t restores() const { return restores_; }
  const Server& server(ProcessId id) const { return nodes_.at(id).server(); }
  bool has_leader() const {
    return std::ranges::any_of(nodes_, [](const auto& node) { return node.second.server().role == Role::kLeader; });
  }
  bool have_all_rejoined() const {
    return std::ranges::all_of(nodes_, [](const auto& node) { return has_rejoined(node.second.server()); });
  }

  void back_up(ProcessId id) { backups_[id] = disks_[id]; }
  void stop(ProcessId id) { nodes_.erase(id); }
  void start(ProcessId id) { boot(id, disks_[id], false); }
  // What others have queued for it still arrives. What it had queued is gone.
  void restore(ProcessId id) {
    std::erase_if(in_flight_, [&](const Packet& packet) { return packet.from == id; });
    boot(id, backups_[id], tells_copies_);
  }

  void ask(const problems::RegisterOperation& operation = {.key = 0, .value = 1}) {
    ++requests_;
    for (auto& [id, node] : nodes_) receive({ProcessId{config_.n}, id, Request{requests_, operation}});
  }

  // Nothing is lost, and the servers' timers go off in turn.
  void run_calmly() {
    for (int round = 0; round < 8; ++round)
      for (auto& [id, node] : nodes_)
        for (const auto& [index, timer] : std::map(timers_[id])) {
          if (std::holds_alternative<ElectionTimeout>(timer) && has_leader()) continue;
          fire(id, index);
          while (!in_flight_.empty()) deliver(0);
        }
  }

  // One copy at a time, since an entry may exist only on a majority.
  void take_random_step() {
    const ProcessId id{static_cast<std::uint32_t>(rng_.below(config_.n))};
    const std::uint64_t draw = rng_.below(400);
    if (draw < 2) return back_up(id);
    if (draw < 4) return start(id);
    if (draw < 10) return have_all_rejoined() ? restore(id) : void();
    if (draw < 14) return void(isolated_ = id);
    if (draw < 30) return ask();
    if (draw < 60 || in_flight_.empty()) {
      const auto& armed = timers_[id];
      if (!armed.empty()) fire(id, std::next(armed.begin(), static_cast<int>(rng_.below(armed.size())))->first);
      return;
    }
    const std::size_t at = rng_.below(in_flight_.size());
    const bool is_lost = in_flight_[at].from == isolated_ || in_flight_[at].to == isolated_;
    is_lost ? void(in_flight_.erase(in_flight_.begin() + static_cast<std::ptrdiff_t>(at))) : deliver(at);
  }

 private:
  struct Packet {
    ProcessId from;
    ProcessId to;
    Protocol::Message message;
  };

  void boot(ProcessId id, const Durable& durable, bool is_copy) {
    nodes_.erase(id);
    timers_[id].clear();
    std::vector<std::uint64_t> tape;
    if (is_copy) tape = {kCopiedLogLabel, 100 + ++restores_};
    nodes_.try_emplace(id, config_, id, durable, tape);
    after_step(id);
  }

  void fire(ProcessId id, std::size_t index) {
    const auto timer = timers_[id].extract(index);
    if (timer.empty()) return;
    nodes_.at(id).fire(timer.mapped());
    after_step(id);
  }

  void deliver(std::size_t at) {
    const Packet packet = std::move(in_flight_[at]);
    in_flight_.erase(in_flight_.begin() + static_cast<std::ptrdiff_t>(at));
    receive(packet);
  }

  void receive(const Packet& packet) {
    if (!nodes_.contains(packet.to)) return;
    nodes_.at(packet.to).receive(packet.from, packet.message);
    after_step(packet.to);
  }

  void after_step(ProcessId id) {
    const Node& node = nodes_.at(id);
    disks_[id] = node.durable();
    const auto post = [&](const ProcessSet& to, const Protocol::Message& message) {
      to.for_each([&](ProcessId peer) {
        if (peer != id) in_flight_.push_back({id, peer, message});
      });
    };
    for (const Effect<Protocol>& effect : node.effects()) {
      if (const auto* one = std::get_if<Send<Protocol>>(&effect)) post({one->to}, one->message);
      if (const auto* some = std::get_if<Multicast<Protocol>>(&effect)) post(some->to, some->message);
      if (const auto* all = std::get_if<Broadcast<Protocol>>(&effect)) post(ProcessSet::first(config_.n), all->message);
      if (const auto* set = std::get_if<SetTimer<Protocol>>(&effect)) timers_[id][set->timer.index()] = set->timer;
      if (const auto* off = std::get_if<CancelTimer<Protocol>>(&effect)) timers_[id].erase(off->timer.index());
    }
    for (const auto& entry : node.emitted<problems::Applied>())
      if (applied_.try_emplace(entry.index, Entry{entry.term, entry.command}).first->second !=
          Entry{entry.term, entry.command})
        failure_ = "an entry was replaced";
    for (const auto& elected : node.emitted<problems::LeaderElected>())
      if (!leaders_.try_emplace(elected.term, id).second) failure_ = "a term has two leaders";
    if (has_diverged(node.server())) failure_ = "a server has diverged";
  }

  Config config_;
  Rng rng_;
  bool tells_copies_;
  std::map<ProcessId, Node> nodes_;
  std::map<ProcessId, Durable> disks_;
  std::map<ProcessId, Durable> backups_;
  std::map<ProcessId, std::map<std::size_t, Protocol::Timer>> timers_;
  std::vector<Packet> in_flight_;
  ProcessId isolated_{99};
  std::map<Index, Entry> applied_;
  std::map<Term, ProcessId> leaders_;
  std::uint32_t requests_ = 0;
  std::uint64_t restores_ = 0;
  std::string failure_;
};

constexpr int kRandomSteps = 2500;

TEST(RaftRestoring, NoScheduleLosesAnEntryAndEveryCopyRejoins) {
  std::uint64_t restores = 0;
  std::uint64_t applied = 0;
  const std::uint64_t runs = small_or_whole<std::uint64_t>(150, 3000);
  for (std::uint64_t seed = 0; seed < runs; ++seed) {
    Servers servers(seed % 4 == 0 ? 5 : 3, seed);
    for (int step = 0; step < kRandomSteps; ++step) servers.take_random_step();
    restores += servers.restores();
    applied += servers.applied();
    servers.run_calmly();
    ASSERT_EQ(servers.failure(), "") << "seed " << seed;
    ASSERT_TRUE(servers.have_all_rejoined()) << "seed " << seed;
  }
  EXPECT_GT(restores, 2 * runs);
  EXPECT_GT(applied, 2 * runs);
}

TEST(RaftRestoring, TheSameSchedulesDoHarmIfACopyVotesAtOnce) {
  int harmed = 0;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    Servers servers(3, seed, false);
    for (int step = 0; step < kRandomSteps && servers.failure().empty(); ++step) servers.take_random_step();
    harmed += servers.failure().empty() ? 0 : 1;
  }
  EXPECT_GT(harmed, 5);
}

// The backups are of different ages, and only the youngest has all entries.
TEST(RaftRestoring, AWholeClusterGoesOnFromItsBestLogOnceAllAreThere) {
  Servers servers(3, 0);
  for (const ProcessId id : {kP0, kP1, kP2}) {
    servers.run_calmly();
    servers.ask();
    servers.run_calmly();
    servers.back_up(id);
  }
  for (const ProcessId id : {kP0, kP1, kP2}) servers.stop(id);
  const std::size_t before = servers.applied();
  for (const ProcessId id : {kP0, kP1}) servers.restore(id);
  servers.run_calmly();
  EXPECT_TRUE(is_restoring(servers.server(kP0)) && is_restoring(servers.server(kP1)));
  servers.start(kP0);
  EXPECT_TRUE(is_restoring(servers.server(kP0))) << "a restart does not end it";
  servers.restore(kP2);
  servers.run_calmly();
  EXPECT_EQ(servers.failure(), "");
  EXPECT_TRUE(servers.have_all_rejoined());
  EXPECT_GT(servers.applied(), before);
}

TEST(RaftRestoring, ALeaderAdmitsACopyWhileAnotherServerIsDown) {
  Servers servers(5, 0);
  servers.run_calmly();
  servers.stop(kP4);
  servers.restore(kP3);
  servers.run_calmly();
  EXPECT_TRUE(servers.have_all_rejoined());
}

TEST(RaftRestoring, NobodyWaitsForAServerThatWasRemoved) {
  Servers servers(4, 0);
  servers.run_calmly();
  servers.ask(operation_of({kP3, MemberRole::kNone}));
  servers.run_calmly();
  for (const ProcessId id : {kP0, kP1, kP2, kP3}) {
    servers.back_up(id);
    servers.stop(id);
  }
  for (const ProcessId id : {kP0, kP1, kP2}) servers.restore(id);
  servers.run_calmly();
  EXPECT_TRUE(servers.have_all_rejoined());
}

TEST(RaftRestoring, NobodyWaitsForTheLongerLogOfALearner) {
  Servers servers(4, 0);
  servers.run_calmly();
  servers.ask(operation_of({kP3, MemberRole::kLearner}));
  servers.run_calmly();
  for (const ProcessId id : {kP0, kP1, kP2}) servers.back_up(id);
  servers.ask();
  servers.run_calmly();
  servers.back_up(kP3);
  for (const ProcessId id : {kP0, kP1, kP2, kP3}) servers.restore(id);
  servers.run_calmly();
  EXPECT_TRUE(servers.has_leader());
}

TEST(RaftRestoring, WithoutTheGuardNoFloorOutlivesTheLogThatReachedIt) {
  Durable survivor;
  survivor.term = 3;
  survivor.folder = Folder{.id = 7, .origin = Origin{3, 3, {{kP0, 1}}}, .floor = {3, 9}};
  EXPECT_FALSE(has_rejoined(Node({.guard_folders = true}, kP0, survivor).server()));
  EXPECT_TRUE(has_rejoined(Node({}, kP0, survivor).server()));
}

TEST(RaftRestoring, ACopyOfANewFolderIsNotTheOneThatFounded) {
  Durable empty;
  empty.folder.emplace().id = 7;
  const Node node({.guard_folders = true}, kP0, empty, {kCopiedLogLabel, 1000});
  EXPECT_NE(node.sent<Join>(kP1).at(0).folder, 7);
  EXPECT_TRUE(node.durable().folder->past);
}

}  // namespace
}  // namespace parley::raft::testing
