// Real protocols on real sockets: they solve their problem, survive crashes, and their merged traces replay step by
// step in the world.
#include "net/tcp/node.hpp"

#include <gtest/gtest.h>
#include <random>

#include "faults/mixed.hpp"
#include "net/tcp/signed_types.hpp"
#include "net/tcp/signing_key.hpp"
#include "net/world/complete.hpp"
#include "net/world/replay.hpp"
#include "net/world/world.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"
#include "protocols/consensus/dolev_strong/dolev_strong.hpp"
#include "protocols/consensus/pbft/pbft.hpp"
#include "protocols/consensus/raft/raft.hpp"
#include "protocols/core/erase.hpp"
#include "support/error.hpp"
#include "tests/net/tcp/fleet.hpp"

namespace parley::tcp {
namespace {

using namespace test;

// Every step of the merged trace is possible in the world and leads to the recorded state.
template <Process P>
void expect_replays(const MergedTrace& merged, const typename P::Config& config) {
  EXPECT_EQ(merged.unsent, 0U);
  world::World<P> world(config, ProcessSet::first(process_count(config)));
  std::size_t number = 0;
  for (const world::TraceStep& step : merged.trace.steps) {
    const auto event = world::event_of<P>(step);
    ASSERT_TRUE(event.has_value());
    ASSERT_EQ(world.refusal(*event), world::Refusal::kNone) << "step " << number << " of process " << step.process;
    (void)world.apply(*event);
    ASSERT_EQ(world::to_hex(encode(world.local(event->process).state)), step.state)
        << "step " << number << " of process " << step.process << ": " << step.text;
    ++number;
  }
  EXPECT_GT(number, 0U);
}

bracha::Config bracha_config(std::uint32_t n, std::uint32_t t) {
  bracha::Config config;
  config.n = n;
  config.t = t;
  config.value = 42;
  return config;
}

TEST(Node, FourBrachaNodesDeliverAndTheirTraceReplays) {
  const bracha::Config config = bracha_config(4, 1);
  Fleet<bracha::Protocol> fleet(config, ProcessSet::first(4));
  fleet.start_all();
  ASSERT_TRUE(fleet.run_until_fulfilled());
  EXPECT_TRUE(fleet.monitor().broken().empty());
  EXPECT_EQ(fleet.outputs().size(), 4U);
  const NodeMetrics metrics = fleet.node(0).metrics();
  EXPECT_GE(metrics.delivered, 3U);
  EXPECT_EQ(metrics.undeliverable + metrics.bad_messages + metrics.envelopes.rejected_total(), 0U);
  expect_replays<bracha::Protocol>(fleet.merged(), config);
}

TEST(Node, AByzantineNodeRunsItsStrategyAndTheOthersAgree) {
  using Mixed = faults::Mixed<bracha::Protocol>;
  faults::FaultPlan plan;
  plan.byzantine.push_back({ProcessId{0}, {faults::Equivocate{}}});
  const Mixed::Config config(bracha_config(4, 1), plan);
  ASSERT_FALSE(Mixed::validate(config).has_value());
  Fleet<Mixed> fleet(config, Mixed::correct(config));
  fleet.start_all();
  // The sender lies, so nobody need deliver; the run ends when every link has gone quiet.
  ASSERT_TRUE(run_until(fleet.io, [&] {
    for (std::size_t i = 0; i < 4; ++i) {
      const NodeMetrics metrics = fleet.node(i).metrics();
      if (metrics.delivered < 4) return false;
      for (const LinkMetrics& link : metrics.transport.peers) {
        if (link.queued_bytes > 0) return false;
      }
    }
    return true;
  }));
  EXPECT_TRUE(fleet.monitor().broken().empty());
  expect_replays<Mixed>(fleet.merged(), config);
}

raft::Config raft_config() {
  raft::Config config;
  config.n = 3;
  config.t = 1;
  config.clients = 2;
  config.operations = 150;
  config.keys = 2;
  config.values = 5;
  return config;
}

TEST(Node, RaftServesClientsThroughCrashesOfEveryServer) {
  const raft::Config config = raft_config();
  Fleet<raft::Protocol> fleet(config, ProcessSet::first(process_count(config)));
  fleet.options().snapshot_bytes = 500;  // often
  fleet.start_all();
  std::mt19937 random(1);
  std::uint64_t syncs = 0;
  int crashes_at_work = 0;
  for (std::size_t round = 0; round < 6; ++round) {
    const std::size_t victim = round % 3;
    const auto steps = fleet.node(victim).metrics().steps + 20 + random() % 50;
    run_until(fleet.io,
              [&] { return fleet.node(victim).metrics().steps > steps || fleet.monitor().unfulfilled().empty(); });
    syncs += fleet.node(victim).metrics().log.syncs;
    crashes_at_work += fleet.monitor().unfulfilled().empty() ? 0 : 1;
    fleet.crash(victim);
    fleet.start(victim);
  }
  ASSERT_TRUE(fleet.run_until_fulfilled());
  EXPECT_TRUE(fleet.monitor().broken().empty()) << fleet.monitor().broken().bits;
  EXPECT_GT(syncs, 0U);
  EXPECT_GE(crashes_at_work, 3);
  for (std::size_t i = 0; i < fleet.size(); ++i) fleet.crash(i);
  expect_replays<raft::Protocol>(fleet.merged(), config);
}

// States and messages of real nodes hold Ed25519 signatures; their traces hold symbolic ones, so that the world, which
// has no keys, comes to the same states.
TEST(Node, SignedMessagesAreVerifiedAndTheTraceReplaysWithoutKeys) {
  pbft::Config config;
  config.operations = 3;
  Fleet<pbft::Protocol> fleet(config, ProcessSet::first(process_count(config)));
  fleet.start_all();
  ASSERT_TRUE(fleet.run_until_fulfilled());
  EXPECT_TRUE(fleet.monitor().broken().empty()) << fleet.monitor().broken().bits;
  std::uint64_t bad = 0;
  for (std::size_t i = 0; i < fleet.size(); ++i) bad += fleet.node(i).metrics().bad_signatures;
  EXPECT_EQ(bad, 0U);
  const auto& prepared = std::get<pbft::Replica>(fleet.node(0).local().state.part).prepared;
  ASSERT_FALSE(prepared.empty());
  EXPECT_EQ(prepared.begin()->second.proposal.ordering.signature().size(), 64U);
  for (std::size_t i = 0; i < fleet.size(); ++i) fleet.crash(i);
  expect_replays<pbft::Protocol>(fleet.merged(), config);
}

// P is PBFT, typed or erased.
template <Process P>
void expect_forgery_refused(const typename P::Config& config) {
  Fleet<P> fleet(config, ProcessSet::first(process_count(config)));
  fleet.start(0);
  ASSERT_TRUE(run_until(fleet.io, [&] { return fleet.node(0).local().up; }));
  const ProcessId client{config.n};
  const Identity stranger = Identity::generate();
  Effects<pbft::Protocol> effects;
  Choices choices;
  const Context<pbft::Protocol> context(client, effects, choices, signing_key_of(stranger));
  const pbft::Protocol::Message forged = consensus::ClientRequest{context.sign(consensus::Request{1, {}})};
  wire::EnvelopeCodec codec(wire::protocol_id(pbft::Protocol::kName), {});
  Bytes frame;
  ASSERT_TRUE(codec.encode_envelope(0, wire::Kind::kMessage, encode(forged), frame));
  fleet.node(0).receive(client, frame);
  EXPECT_TRUE(run_until(fleet.io, [&] { return fleet.node(0).metrics().bad_signatures == 1; }));
  EXPECT_EQ(fleet.node(0).metrics().delivered, 0U);
}

TEST(Node, AMessageSignedWithAnotherKeyIsRefused) {
  expect_forgery_refused<pbft::Protocol>({});
  expect_forgery_refused<Erased>(erase_config<pbft::Protocol>({}));
}

TEST(Node, OnlyMessageTypesWithoutSignaturesSkipTheSearchForThem) {
  using Buried = std::variant<int, std::map<int, std::optional<std::vector<Signed<consensus::Request>>>>>;
  EXPECT_TRUE(may_hold_signatures(reflect::const_ref(Buried{})));
  EXPECT_TRUE(may_hold_signatures(reflect::const_ref(pbft::Protocol::Message{})));
  EXPECT_FALSE(may_hold_signatures(reflect::const_ref(raft::Protocol::Message{})));
}

// A terse trace holds what the world cannot know; the rest is found by carrying it out, and is what a whole trace says.
TEST(Node, TerseTracesReplayAndAreCompleted) {
  raft::Config config = raft_config();
  config.operations = 20;
  Fleet<raft::Protocol> fleet(config, ProcessSet::first(process_count(config)));
  fleet.options().trace_detail = world::TraceDetail::kTerse;
  fleet.start_all();
  run_until(fleet.io, [&] { return fleet.node(0).metrics().steps > 40; });
  fleet.crash(0);
  fleet.start(0);
  ASSERT_TRUE(fleet.run_until_fulfilled());
  for (std::size_t i = 0; i < fleet.size(); ++i) fleet.crash(i);
  world::Trace trace = fleet.merged().trace;
  ASSERT_TRUE(world::is_terse(trace));
  const world::ReplayResult found = world::replay<raft::Protocol>(trace, config);
  EXPECT_TRUE(found.agrees()) << found.explanation;
  EXPECT_TRUE(found.unfulfilled.empty());
  world::complete<raft::Protocol>(trace, config);
  EXPECT_FALSE(world::is_terse(trace));
  expect_replays<raft::Protocol>({trace, 0}, config);
  for (world::TraceStep& step : trace.steps) step.state.clear();
  const auto some =
      std::find_if(trace.steps.begin(), trace.steps.end(), [](const auto& step) { return step.digest != 0; });
  ASSERT_NE(some, trace.steps.end());
  some->digest ^= 2;
  EXPECT_EQ(world::replay<raft::Protocol>(trace, config).divergence, world::Divergence::kState);
}

// Followers that were away while the leader discarded what they lack.
TEST(Node, ARaftServerThatWasAwayCatchesUpByASnapshot) {
  raft::Config config = raft_config();
  config.snapshot_entries = 20;
  Fleet<raft::Protocol> fleet(config, ProcessSet::first(process_count(config)));
  fleet.start_all();
  run_until(fleet.io, [&] { return fleet.outputs().size() > 20; });
  fleet.crash(2);
  ASSERT_TRUE(run_until(fleet.io, [&] {
    const auto commit = [&](std::size_t i) { return std::get<raft::Server>(fleet.node(i).local().state.part).commit; };
    return std::max(commit(0), commit(1)) >= 200;
  }));
  fleet.start(2);
  ASSERT_TRUE(fleet.run_until_fulfilled());
  EXPECT_TRUE(fleet.monitor().broken().empty()) << fleet.monitor().broken().bits;
  const auto& late = std::get<raft::Server>(fleet.node(2).local().state.part);
  EXPECT_GT(late.log.base, 0U);
  EXPECT_LE(late.log.entries.size(), 3 * config.snapshot_entries);
}

// Rounds are counted from the first step: nobody takes it before all are there to hear of it.
TEST(Node, ASynchronousProtocolBeginsOnceAllLinksAreUp) {
  const dolev_strong::Config config{.n = 4, .t = 1, .value = 1, .round_ticks = 200};
  Fleet<dolev_strong::Protocol> fleet(config, ProcessSet::first(4));
  for (std::size_t i = 3; i > 0; --i) fleet.start(i);
  ASSERT_TRUE(run_until(fleet.io,
                        [&] { return fleet.node(3).transport().peer_up(1) && fleet.node(3).transport().peer_up(2); }));
  EXPECT_EQ(fleet.node(3).metrics().steps, 0U);
  fleet.start(0);
  ASSERT_TRUE(fleet.run_until_fulfilled());
  EXPECT_TRUE(fleet.monitor().broken().empty());
}

TEST(Node, StopsGracefully) {
  const raft::Config config = raft_config();
  Fleet<raft::Protocol> fleet(config, ProcessSet::first(process_count(config)));
  fleet.start_all();
  ASSERT_TRUE(run_until(fleet.io, [&] { return fleet.node(3).metrics().outputs > 3; }));
  std::size_t stopped = 0;
  for (std::size_t i = 0; i < fleet.size(); ++i) fleet.node(i).stop(std::chrono::seconds(30), [&] { ++stopped; });
  ASSERT_TRUE(run_until(fleet.io, [&] { return stopped == fleet.size(); }));
  for (std::size_t i = 0; i < fleet.size(); ++i) EXPECT_EQ(fleet.node(i).metrics().held_steps, 0U);
}

TEST(Node, CountsAndDropsWhatIsNoMessage) {
  const bracha::Config config = bracha_config(4, 1);
  FleetKeys keys = make_keys(4, 0, std::chrono::milliseconds(1));
  keys.cluster.limits.bytes_per_second = 2e6;
  boost::asio::io_context io;
  Node<bracha::Protocol> node(io, config, keys.cluster, keys.identities[3], 3, {}, {});
  node.start();
  keys.cluster.addresses[3].port = node.transport().listen_port();
  struct Silent : TransportHandler {
    void on_frame(PeerIndex, ByteView) override {}
  } silent;
  TransportConfig raw = keys.cluster.transport_config(0);
  Transport stranger(io, keys.cluster.keyring(keys.identities[0], 0), raw, silent);
  stranger.start();
  wire::EnvelopeCodec right(wire::protocol_id("bracha"), {});
  wire::EnvelopeCodec wrong(wire::protocol_id("raft"), {});
  Bytes frame;
  ASSERT_TRUE(right.encode_envelope(0, wire::Kind::kMessage, as_bytes("no canonical codec"), frame));
  (void)stranger.send(3, frame);
  frame.clear();
  ASSERT_TRUE(
      wrong.encode_envelope(0, wire::Kind::kMessage, encode(bracha::Protocol::Message(bracha::Echo{1})), frame));
  (void)stranger.send(3, frame);
  (void)stranger.send(3, as_bytes("\xff\xff\xff\xff"));
  ASSERT_TRUE(run_until(io, [&] { return node.metrics().transport.peers[0].frames_in == 3; }));
  EXPECT_EQ(node.metrics().bad_messages, 1U);
  EXPECT_EQ(node.metrics().envelopes.rejected_total(), 2U);
  EXPECT_EQ(node.metrics().delivered, 0U);
  EXPECT_EQ(node.metrics().transport.peers[0].throttled, 0U);
  for (int i = 0; i < 10; ++i) (void)stranger.send(3, as_bytes("\xff"));
  ASSERT_TRUE(run_until(io, [&] { return node.metrics().transport.peers[0].throttled > 0; }))
      << "rubbish costs its sender its rate";
}

// What a later release adds to the envelope (field 6 here, a number) is passed over: the message is handled.
TEST(Node, HandlesMessagesOfALaterRelease) {
  const bracha::Config config = bracha_config(4, 1);
  FleetKeys keys = make_keys(4, 0, std::chrono::milliseconds(1));
  boost::asio::io_context io;
  Node<bracha::Protocol> node(io, config, keys.cluster, keys.identities[3], 3, {}, {});
  node.start();
  keys.cluster.addresses[3].port = node.transport().listen_port();
  struct Counting : TransportHandler {
    void on_frame(PeerIndex, ByteView) override { ++frames; }
    int frames = 0;
  } later;
  Transport sender(io, keys.cluster.keyring(keys.identities[0], 0), keys.cluster.transport_config(0), later);
  sender.start();
  wire::EnvelopeCodec codec(wire::protocol_id("bracha"), {});
  Bytes frame;
  const bracha::Protocol::Message message = bracha::Initial{1};
  ASSERT_TRUE(codec.encode_envelope(0, wire::Kind::kMessage, encode(message), frame));
  append(frame, as_bytes("\x30\x07"));
  (void)sender.send(3, frame);
  ASSERT_TRUE(run_until(io, [&] { return later.frames == 1; })) << "the node echoes what it was sent";
  EXPECT_EQ(node.metrics().delivered, 1U);
  EXPECT_EQ(node.metrics().envelopes.rejected_total(), 0U);
}

TEST(Node, RefusesAClusterThatDoesNotFit) {
  const FleetKeys keys = make_keys(4, 0, std::chrono::milliseconds(1));
  boost::asio::io_context io;
  EXPECT_THROW(Node<bracha::Protocol>(io, bracha_config(7, 2), keys.cluster, keys.identities[0], 0, {}, {}),
               InputError);
  EXPECT_THROW(Node<bracha::Protocol>(io, bracha_config(4, 1), keys.cluster, keys.identities[0], 1, {}, {}),
               InputError);
  raft::Config raft = raft_config();
  raft.clients = 1;
  FleetKeys mixed = make_keys(3, 1, std::chrono::milliseconds(1));
  EXPECT_THROW(Node<raft::Protocol>(io, raft, mixed.cluster, mixed.identities[0], 0, {}, {}), InputError)
      << "a data folder is needed";
}

}  // namespace
}  // namespace parley::tcp
