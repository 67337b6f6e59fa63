// Servers with an empty, outdated or foreign folder: rule by rule, and in seeded schedules.
#include "protocols/consensus/raft/joining.hpp"

#include <gtest/gtest.h>
#include <map>

#include "protocols/consensus/raft/divergence.hpp"
#include "protocols/consensus/raft/membership.hpp"
#include "support/error.hpp"
#include "tests/protocols/consensus/raft/node.hpp"

namespace parley::raft::testing::joining {
namespace {

constexpr Config kGuarded{.guard_folders = true};
constexpr FolderId kOwn = 1;  // what a Node draws

Origin founded_without_p0() {
  return {3, 3, {{kP1, 11}, {kP2, 12}}};
}

TEST(RaftJoining, AllVotersFoundAtOnceAndAMajorityAfterAWait) {
  for (const bool all : {false, true}) {
    Node node(kGuarded);
    node.receive(kP1, JoinReply{kOwn, 11});
    node.receive(kP2, JoinReply{kOwn + 1, 12});
    EXPECT_TRUE(is_joining(node.server())) << "the second answer was for another folder";
    all ? node.receive(kP2, JoinReply{kOwn, 12}) : node.fire(FoundingDue{});
    EXPECT_TRUE(has_rejoined(node.server()));
    node.start();
    node.receive(kP2, Join{12});
    EXPECT_EQ(node.sent<Admit>(kP2).size(), all ? 1U : 0U);
    node.receive(kP1, Join{99});
    EXPECT_TRUE(node.sent<Admit>(kP1).empty()) << "a founder, but with a new folder";
  }
}

TEST(RaftJoining, AnEmptyServerThatHeardOfAClusterNeitherVotesNorFounds) {
  Node node(kGuarded);
  node.receive(kP2, RequestVote{5, 3, 4});
  EXPECT_TRUE(node.sent<Vote>(kP2).empty());
  node.start();
  node.receive(kP1, JoinReply{kOwn, 11});
  node.fire(FoundingDue{});
  EXPECT_TRUE(is_joining(node.server()));
  node.receive(kP1, Join{11});
  EXPECT_FALSE(node.sent<JoinReply>(kP1).at(0).empty_folder);
}

TEST(RaftJoining, ALeaderAdmitsOnceANewEntryIsCommittedWithoutTheJoiner) {
  Node node;
  node.win();
  for (int time = 0; time < 2; ++time) {
    node.receive(kP1, Accepted{1, 1});  // by the lost folder
    node.receive(kP1, Join{7});
    EXPECT_TRUE(node.sent<Admit>(kP1).empty());
  }
  node.receive(kP2, Accepted{1, 2});
  node.receive(kP1, Join{7});
  EXPECT_EQ(node.sent<Admit>(kP1).at(0).floor.index, 2U);
  node.receive(kP1, Join{8});
  EXPECT_TRUE(node.sent<Admit>(kP1).empty()) << "lost again";
}

TEST(RaftJoining, AnAdmittedServerSupportsNoLogBelowItsFloor) {
  Node node(kGuarded);
  node.receive(kP1, Admit{kOwn, founded_without_p0(), {3, 9}});
  node.start();
  node.receive(kP2, Hello{founded_without_p0(), true});
  node.fire(ElectionTimeout{});
  EXPECT_EQ(node.server().term, 3U);
  node.receive(kP2, RequestVote{4, 8, 3});
  EXPECT_TRUE(node.sent<Vote>(kP2).empty());
  node.receive(kP2, RequestVote{5, 9, 3});
  EXPECT_TRUE(node.sent<Vote>(kP2).at(0).granted);
}

TEST(RaftJoining, AServerOfAnotherClusterIsIgnored) {
  for (const Origin& other : {Origin{3, 3, {{kP1, 21}, {kP2, 12}}}, Origin{3, 3, {}}}) {
    Node node(kGuarded);
    node.receive(kP1, Admit{kOwn, founded_without_p0(), {1, 1}});
    node.receive(kP1, Hello{other, false});
    for (int start = 0; start < 2; ++start, node.start()) {
      node.receive(kP1, AppendEntries{9, 0, 0, entries({9}), 1});
      EXPECT_EQ(node.server().log.last_index(), 0U);
    }
  }
}

// The spares may be the voters of a cluster that has grown.
TEST(RaftJoining, TheFirstVotersAskTheSparesBeforeTheyFound) {
  enum class Last : std::uint8_t { kEmpty, kSilent, kMember };
  for (const std::uint32_t spares : {1U, 2U, 3U}) {
    for (const Last last : {Last::kEmpty, Last::kSilent, Last::kMember}) {
      Node node({.n = 4, .t = 0, .spares = spares, .guard_folders = true}, kP0, {});
      const FolderId own = node.server().standing->folder.id;
      for (const ProcessId other : {kP1, kP2}) node.receive(other, JoinReply{own, 7});
      EXPECT_TRUE(is_joining(node.server()));
      if (last == Last::kEmpty) node.receive(kP3, JoinReply{own, 8});
      if (last == Last::kMember) node.receive(kP3, JoinReply{own, std::nullopt});
      EXPECT_EQ(is_joining(node.server()), last != Last::kEmpty);
      node.fire(FoundingDue{});
      const std::optional<Origin>& origin = node.server().standing->folder.origin;
      EXPECT_EQ(origin ? origin->founders.size() : 0, last == Last::kMember ? 0 : 4 - spares);
    }
  }
}

TEST(RaftJoining, TheVotersOfAnOldLogAreRecordedAndPrevail) {
  Durable old;
  old.term = 1;
  const Node upgraded({.n = 5, .spares = 2, .guard_folders = true}, kP0, old);
  const Node edited({.n = 5, .guard_folders = true}, kP0, upgraded.durable());
  const Node again({.n = 5, .guard_folders = true}, kP0, edited.durable());
  EXPECT_FALSE(is_voter(again.server(), kP3));
  EXPECT_THROW(Protocol::initial(kGuarded, kP0, upgraded.durable()), InputError);
}

TEST(RaftJoining, AFollowerFromABackupIsSentWhatItLacks) {
  Node node;
  node.win();
  node.receive(kP3, Request{1, {.value = 7}});
  node.receive(kP1, Accepted{1, 2});
  node.receive(kP1, Refused{1, 2, 1});
  ASSERT_TRUE(node.sets(LogShortened{}));
  node.fire(LogShortened{kP1, 2});
  node.receive(kP1, Refused{1, 2, 1});
  EXPECT_EQ(node.sent<AppendEntries>(kP1).at(0).prev_index, 1U);
}

// Unlike in a campaign, every process loses its folder in turn, also in a cluster that had to found itself.
class FolderLosses {
 public:
  FolderLosses(const Config& config, std::uint64_t seed, bool votes_when_empty)
      : config_(config), rng_(seed), votes_when_empty_(votes_when_empty) {
    for (ProcessId id{0}; id.value < locals_.size(); ++id.value) start(id);
  }

  // Whether all safety properties hold.
  bool run(int steps, bool with_faults) {
    if (!with_faults) isolated_.reset();
    for (; steps > 0 && monitor_.broken().empty(); --steps) {
      if (with_faults && rng_.chance(0.02)) disturb();
      step();
    }
    return monitor_.broken().empty();
  }

  std::uint32_t behind() const {
    return static_cast<std::uint32_t>(std::ranges::count_if(locals_, [](const auto& local) {
      const auto* server = std::get_if<Server>(&local.state.part);
      return server != nullptr && (!has_rejoined(*server) || has_diverged(*server));
    }));
  }
  int losses() const { return losses_; }

 private:
  struct Due {
    ProcessId to;
    ProcessId from;
    std::variant<Protocol::Message, Protocol::Timer> event;
  };

  void disturb() {
    const ProcessId id{static_cast<std::uint32_t>(rng_.below(locals_.size()))};
    is_founded_ = is_founded_ || behind() == 0;
    if (rng_.chance(0.3)) return void(isolated_ = id);
    if (is_founded_ && behind() < config_.t && rng_.chance(0.5)) {
      Durable& durable = locals_[id.value].durable;
      Protocol::lose_folder(config_, id, durable);
      if (votes_when_empty_) durable = {};
      if (votes_when_empty_ && id.value < config_.n) {
        monitor_.observe(id, problems::Restored{0});
        monitor_.observe(id, problems::Voted{});
      }
      ++losses_;
    }
    start(id);
  }

  void start(ProcessId id) {
    std::erase_if(due_, [&](const auto& due) { return due.second.to == id && due.second.event.index() == 1; });
    perform(id, stepper_.start(id, locals_[id.value], choices_));
  }

  void step() {
    const auto next = due_.extract(due_.begin());
    now_ = next.key();
    const auto& [to, from, event] = next.mapped();
    if (const auto* timer = std::get_if<Protocol::Timer>(&event))
      return perform(to, stepper_.fire(to, locals_[to.value], *timer, choices_));
    if (isolated_ != to && isolated_ != from)
      perform(to, stepper_.deliver(to, locals_[to.value], from, std::get<Protocol::Message>(event), choices_));
  }

  void send(ProcessId from, const ProcessSet& receivers, const Protocol::Message& message) {
    receivers.for_each([&](ProcessId to) {
      if (to != from) due_.emplace(now_ + 1 + rng_.below(rng_.chance(0.1) ? 1000 : 30), Due{to, from, message});
    });
  }

  void cancel(ProcessId id, const Protocol::Timer& timer) {
    std::erase_if(due_, [&](const auto& due) {
      const auto* armed = std::get_if<Protocol::Timer>(&due.second.event);
      return due.second.to == id && armed != nullptr && armed->index() == timer.index();
    });
  }

  void perform(ProcessId id, const Effects<Protocol>& effects) {
    for (const Effect<Protocol>& effect : effects) {
      if (const auto* one = std::get_if<Send<Protocol>>(&effect)) send(id, {one->to}, one->message);
      if (const auto* some = std::get_if<Multicast<Protocol>>(&effect)) send(id, some->to, some->message);
      if (const auto* all = std::get_if<Broadcast<Protocol>>(&effect))
        send(id, ProcessSet::first(config_.n), all->message);
      if (const auto* emit = std::get_if<Emit<Protocol>>(&effect)) monitor_.observe(id, emit->output);
      if (const auto* off = std::get_if<CancelTimer<Protocol>>(&effect)) cancel(id, off->timer);
      if (const auto* set = std::get_if<SetTimer<Protocol>>(&effect)) {
        cancel(id, set->timer);
        const std::uint64_t least = set->after.least.count;
        due_.emplace(now_ + least + rng_.below(set->after.most.count - least + 1), Due{id, id, set->timer});
      }
    }
  }

  Config config_;
  Rng rng_;
  bool votes_when_empty_;
  Choices choices_{rng_};
  world::Stepper<Protocol> stepper_{config_};
  std::vector<world::LocalState<Protocol>> locals_ = world::all_unstarted<Protocol>(config_);
  Protocol::Problem monitor_ = Protocol::problem(config_, {});
  std::multimap<std::uint64_t, Due> due_;
  std::uint64_t now_ = 0;
  std::optional<ProcessId> isolated_;
  bool is_founded_ = false;
  int losses_ = 0;
};

Config store_for(std::uint64_t seed) {
  Config config{.clients = 2, .operations = 1000, .keys = 8, .retry_ticks = 100, .text_bytes = 64, .max_batch = 2};
  config.n = 3 + static_cast<std::uint32_t>(seed % 3);
  config.t = (config.n - 1) / 2;
  config.pre_vote = seed % 5 < 2;
  config.snapshot_entries = seed % 7;
  config.checkpoint_bytes = 128;
  if (seed % 4 == 3) config.text_bytes = 4096;  // with flow control
  return config;
}

constexpr std::uint64_t kSeeds = 100;

TEST(RaftJoining, LostFoldersLoseNoWriteAndAllServersRejoin) {
  int losses = 0;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    Config config = store_for(seed);
    config.guard_folders = seed % 2 == 0;
    FolderLosses cluster(config, seed, false);
    ASSERT_TRUE(cluster.run(3000, true) && cluster.run(4000, false)) << seed;
    EXPECT_EQ(cluster.behind(), 0U) << seed;
    losses += cluster.losses();
  }
  EXPECT_GT(losses, 500);
}

TEST(RaftJoining, TheSameSchedulesLoseAWriteIfEmptyServersVote) {
  std::uint64_t seed = 0;
  while (seed < kSeeds && FolderLosses(store_for(seed), seed, true).run(3000, true)) ++seed;
  EXPECT_LT(seed, kSeeds);
}

}  // namespace
}  // namespace parley::raft::testing::joining
