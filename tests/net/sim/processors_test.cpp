// Cryptography takes time where an experiment says so: when steps are done, and what that does to PBFT and HotStuff.
#include "net/sim/processors.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <string>

#include "protocols/consensus/hotstuff/hotstuff.hpp"
#include "protocols/consensus/pbft/pbft.hpp"
#include "tests/net/sim/runs.hpp"
#include "tests/sign_as.hpp"

namespace parley::sim {
namespace {

constexpr std::uint64_t kTick = CryptoCosts::kTick;

struct Votes {
  std::vector<Signed<std::uint64_t>> votes;
  std::string text;
};

Votes votes(std::size_t count) {
  Votes message;
  for (std::uint32_t index = 0; index < count; ++index)
    message.votes.push_back(testing::sign_as<pbft::Protocol>(ProcessId{index}, std::uint64_t{7}));
  return message;
}

TEST(Processors, ChargeForWhatAStepVerifiesSignsAndReads) {
  Processors processors({2 * kTick, 3 * kTick, 0}, 2);
  const Votes three = votes(3);
  EXPECT_EQ(processors.finish(ProcessId{0}, 100, &three), 9U);
  EXPECT_EQ(processors.finish<Votes>(ProcessId{1}, 100, nullptr), 0U) << "each process has a processor of its own";
  const SigningKey key = processors.key();
  EXPECT_TRUE(key.sign(key.key, {}).empty()) << "symbolic";
  EXPECT_EQ(processors.finish<Votes>(ProcessId{0}, 104, nullptr), 5U + 2U) << "after what it had to do before";
  EXPECT_EQ(processors.finish<Votes>(ProcessId{0}, 200, nullptr), 0U) << "a signature is paid for once";

  Processors readers({0, 0, kTick}, 1);
  const Votes text{{}, std::string(500, 'x')};
  const std::uint64_t ticks = readers.finish(ProcessId{0}, 0, &text);
  EXPECT_EQ(ticks, encode(text).size());
}

// The server of a queue in order of arrival, in exact fractions of a tick: n steps of a third take n thirds.
RC_GTEST_PROP(Processors, AreServersWithAQueue, ()) {
  const auto cost = *rc::gen::inRange<std::uint64_t>(0, 3 * kTick);
  Processors processors({0, cost, 0}, 1);
  std::uint64_t free_at = 0;
  std::uint64_t now = 0;
  for (int step = 0; step < 50; ++step) {
    now += *rc::gen::inRange<std::uint64_t>(0, 4);
    const auto count = *rc::gen::inRange<std::size_t>(0, 4);
    const Votes message = votes(count);
    free_at = std::max(free_at, now * kTick) + count * cost;
    RC_ASSERT(processors.finish(ProcessId{0}, now, &message) == free_at / kTick - now);
  }
}

TEST(Processors, ChargeForMessages) {
  Processors processors({}, 1, {.receive = 2 * kTick, .send = 3 * kTick}, 1);
  const Votes message;
  EXPECT_EQ(processors.finish(ProcessId{0}, 0, &message, 4), 2U + 12);
  EXPECT_EQ(processors.finish(ProcessId{0}, 10, &message), 4U + 2) << "it is still busy";
  EXPECT_EQ(processors.finish(ProcessId{0}, 100, &message), 2U);
}

TEST(Processors, CommitInGroups) {
  Processors processors({}, 2, {.sync = 10 * kTick}, 1);
  const Votes message;
  EXPECT_EQ(processors.finish(ProcessId{0}, 0, &message, 0, true), 10U);
  EXPECT_EQ(processors.finish(ProcessId{0}, 2, &message, 0, true), 18U) << "too late for the sync under way";
  EXPECT_EQ(processors.finish(ProcessId{0}, 5, &message, 0, true), 15U) << "it shares the next one";
  EXPECT_EQ(processors.finish(ProcessId{0}, 6, &message), 14U) << "sends wait for earlier records";
  EXPECT_EQ(processors.finish(ProcessId{1}, 6, &message, 0, true), 0U) << "a client";
}

TEST(Processors, MayVerifyEachSignatureOnce) {
  Processors processors({0, kTick, 0}, 2, {.verify_once = true}, 2);
  const Votes two = votes(2);
  const Votes three = votes(3);
  EXPECT_EQ(processors.finish(ProcessId{0}, 0, &two), 2U);
  EXPECT_EQ(processors.finish(ProcessId{0}, 10, &three), 1U);
  EXPECT_EQ(processors.finish(ProcessId{1}, 10, &three), 3U);
}

template <class P>
RunResult run_of(const typename P::Config& config, const std::optional<CryptoCosts>& crypto, std::uint64_t seed) {
  Options options;
  options.seed = seed;
  options.network.scheduler = Scheduler::kEvents;
  options.network.latency = {LatencyKind::kUniform, 1, 20};
  options.crypto = crypto;
  options.correct = ProcessSet::first(process_count(config));
  options.max_ticks = 1'000'000;
  options.record_trace = true;
  return Simulation<P>(config, options).run();
}

template <class P>
class SignedConsensus : public ::testing::Test {};
using Protocols = ::testing::Types<pbft::Protocol, hotstuff::Protocol>;
TYPED_TEST_SUITE(SignedConsensus, Protocols);

double latency(const RunResult& run) {
  return static_cast<double>(run.counters.operation_ticks) / static_cast<double>(run.counters.operations);
}

// The dearer a verification, the later clients hear; and what happens also happens in the world, which has no clock.
TYPED_TEST(SignedConsensus, LatencyGrowsWithTheCostOfVerification) {
  typename TypeParam::Config config;
  config.clients = 1;
  config.operations = 10;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    double before = latency(run_of<TypeParam>(config, std::nullopt, seed));
    for (const std::uint64_t ticks : {2U, 6U, 18U}) {
      const RunResult run = run_of<TypeParam>(config, CryptoCosts{0, ticks * kTick, 0}, seed);
      ASSERT_EQ(run.counters.operations, 10U);
      EXPECT_TRUE(run.broken.empty());
      expect_world_agrees<TypeParam>(run, config, ProcessSet::first(process_count(config)));
      EXPECT_GT(latency(run), before + 2) << "seed " << seed << ", " << ticks << " ticks a signature";
      before = latency(run);
    }
  }
}

// Faults are planned in ticks, and traces show ticks, though such a run counts in parts of one.
TEST(Processors, LeaveEveryNetworkAndPlannedFaultInTicks) {
  const pbft::Config config{.clients = 2, .operations = 4};
  std::vector<Network> all(4);
  all[1].scheduler = Scheduler::kEvents;
  all[1].latency = {LatencyKind::kPoisson, 9, 0};
  all[2].receive_cap = ReceiveCap{};
  all[3].reordering = 0.5;
  for (const Network& network : all) {
    Options options;
    options.network = network;
    options.processing = {.receive = kTick / 7, .sync = kTick / 3};
    options.crashes = {{ProcessId{3}, 5, 30}};
    options.correct = ProcessSet::first(process_count(config));
    options.record_trace = true;
    const RunResult run = Simulation<pbft::Protocol>(config, options).run();
    ASSERT_EQ(run.counters.operations, 8U);
    EXPECT_NEAR(latency(run), 5 * network.latency.a + 4, 8) << "five links, and some work";
    EXPECT_EQ(std::ranges::find(run.trace->steps, world::EventKind::kRestart, &world::TraceStep::kind)->tick, 30U);
    expect_world_agrees<pbft::Protocol>(run, config, options.correct);
  }
}

TYPED_TEST(SignedConsensus, CryptographyThatTakesNoTimeChangesNothing) {
  typename TypeParam::Config config;
  config.clients = 2;
  config.operations = 5;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult without = run_of<TypeParam>(config, std::nullopt, seed);
    const RunResult run = run_of<TypeParam>(config, CryptoCosts{}, seed);
    EXPECT_EQ(run.trace_hash, without.trace_hash);
    EXPECT_EQ(run.next_draw, without.next_draw);
    EXPECT_NE(run.trace_hash, run_of<TypeParam>(config, CryptoCosts{0, kTick, 0}, seed).trace_hash);
  }
}

}  // namespace
}  // namespace parley::sim
