// The study `directed` against the handlers of `directed_consensus`, on four-node graphs that do and do not satisfy the
// conditions.
#include <gtest/gtest.h>
#include <map>
#include <memory>
#include <tuple>
#include <vector>

#include "protocols/consensus/directed/approximate.hpp"
#include "protocols/consensus/directed_consensus/directed_consensus.hpp"
#include "studies/common/driver.hpp"
#include "studies/directed/model/strategies.hpp"
#include "tests/sign_as.hpp"

namespace parley::directed {
namespace {

namespace handlers = directed_consensus;
using ConsensusDriver = studies::Driver<handlers::Protocol>;
using Relays = std::map<std::tuple<std::uint32_t, Node, Node>, handlers::Relay>;  // by round, sender and receiver

constexpr std::uint32_t kSize = 4;

handlers::Config config_of(const Digraph& graph, std::uint32_t f, Nodes inputs) {
  std::vector<std::uint64_t> first{0};
  std::vector<std::uint32_t> targets;
  handlers::Config config{.n = kSize, .t = f};
  for (Node v = 0; v < kSize; ++v) {
    for_each_node(graph.out(v), [&](Node to) { targets.push_back(to); });
    first.push_back(targets.size());
    config.inputs += contains(inputs, v) ? '1' : '0';
  }
  config.topology = Topology(first, targets);
  return config;
}

// Each edge is present with probability 3/4.
Digraph random_digraph(Rng& rng) {
  const std::uint64_t code = rng.below(1U << 12);
  return Digraph::of_code(kSize, code | rng.below(1U << 12));
}

// Plays one of the study's adversaries, and writes down what it sends as messages of the protocol.
class Transcriber : public Adversary {
 public:
  explicit Transcriber(std::unique_ptr<Adversary> adversary) : adversary_(std::move(adversary)) {}

  const Relays& relays() const { return relays_; }

  bool hears(Node self, Node from) const override { return adversary_->hears(self, from); }

  void send_chains(const Stage& stage, Node from, Node to, Chains& sent) override {
    adversary_->send_chains(stage, from, to, sent);
    for (const Chain& chain : sent) {
      const handlers::Endorsement statement{ProcessId{chain.origin()}, static_cast<std::uint8_t>(chain.value())};
      auto& signatures = relay(stage, from, to).chains.emplace_back().signatures;
      for (std::uint32_t at = 0; at < chain.length(); ++at)
        signatures.push_back(testing::sign_as<handlers::Protocol>(ProcessId{chain.signer(at)}, statement));
    }
  }

  void send_reports(const Stage& stage, Node from, Node to, Reports& sent) override {
    adversary_->send_reports(stage, from, to, sent);
    for (const SignedPairs& report : sent) {
      const handlers::Accepted statement{report.pairs()};
      auto& reports = relay(stage, from, to).reports;
      reports.push_back(testing::sign_as<handlers::Protocol>(ProcessId{report.signer()}, statement));
    }
  }

 private:
  handlers::Relay& relay(const Stage& stage, Node from, Node to) {
    handlers::Relay& found = relays_[{stage.round, from, to}];
    found.round = stage.round;
    return found;
  }

  std::unique_ptr<Adversary> adversary_;
  Relays relays_;
};

// Delivers a round's messages by ascending sender, as the model does.
void exchange(ConsensusDriver& driver, std::uint32_t round, const Relays& relays) {
  const std::vector<studies::Packet> sent = driver.take_sent();
  for (Node from = 0; from < kSize; ++from) {
    for (const studies::Packet& packet : sent)
      if (packet.key.from.value == from && driver.world().local(packet.to).up) driver.deliver(packet);
    for (Node to = 0; to < kSize; ++to)
      if (const auto relay = relays.find({round, from, to}); relay != relays.end())
        driver.inject(ProcessId{from}, ProcessId{to}, relay->second);
  }
}

void compare_exact(const Digraph& graph, std::uint32_t f, const ExactSetting& setting, const Deviation& deviation) {
  Transcriber adversary(make_adversary(deviation, 1));
  const ExactOutcome model = run_exact(ExactInstance(graph, f), setting, adversary);
  const handlers::Config config = config_of(graph, f, setting.inputs);
  const Nodes correct = graph.nodes() & ~setting.faulty;
  Rng unused(0);
  ConsensusDriver driver(config, unused);
  for_each_node(correct, [&](Node v) { driver.start(ProcessId{v}); });
  for (std::uint32_t round = 1; round <= 2 * kSize; ++round) {
    exchange(driver, round, adversary.relays());
    for_each_node(correct, [&](Node v) {
      if (round == kSize) {
        EXPECT_EQ(std::get<handlers::Exact>(driver.state(ProcessId{v})).accepted, model.accepted[v]);
      }
      driver.fire(ProcessId{v}, {});
    });
  }
  ASSERT_EQ(driver.outputs().size(), size_of(correct));
  for (const auto& [process, decided] : driver.outputs())
    EXPECT_EQ(decided.value, contains(model.ones, process.value) ? 1U : 0U);
}

TEST(DirectedDifferential, ExactConsensusAcceptsAndDecidesTheSame) {
  Rng rng(1);
  for (std::uint32_t sample = 0; sample < 150 && !HasFailure(); ++sample) {
    const Digraph graph = random_digraph(rng);
    const Nodes faulty = only(sample % kSize) | only(static_cast<Node>(rng.below(kSize)));
    const ExactSetting setting{faulty, static_cast<Nodes>(rng.below(1U << kSize))};
    for (const Deviation& deviation : deviations(graph, faulty, 8)) {
      SCOPED_TRACE("sample " + std::to_string(sample) + ", " + words_of(deviation));
      compare_exact(graph, size_of(faulty), setting, deviation);
    }
  }
}

// The model and the handlers have different schedules, so values are compared only where no schedule matters: with
// f = 0, and on the complete graph where f = 1 trims the one input that differs. Node 0 may be silent.
void compare_approximate(const Digraph& graph, std::uint32_t f, Nodes inputs, bool is_silent, Rng& rng) {
  handlers::Config config = config_of(graph, f, inputs);
  config.algorithm = handlers::Algorithm::kApproximate;
  ApproximateSetting setting{.rounds = config.halvings};
  ConsensusDriver driver(config, rng);
  for (Node v = is_silent ? 1 : 0; v < kSize; ++v) {
    setting.actors.push_back({.node = v, .input = contains(inputs, v) ? std::int64_t{1} << config.halvings : 0});
    driver.start(ProcessId{v});
  }
  driver.run();
  const ApproximateOutcome model = run_approximate(ApproximateInstance(graph, f), setting, rng);
  Nodes finished = 0;
  for (const auto& [process, decided] : driver.outputs()) {
    finished |= only(process.value);
    if (f != 0 && graph.code() != Digraph::complete(kSize).code()) continue;
    EXPECT_EQ(static_cast<std::int64_t>(decided.value), model.values[config.halvings][process.value]);
  }
  EXPECT_EQ(finished, model.finished);
}

TEST(DirectedDifferential, ApproximateConsensusEndsAtTheSameNodesAndValues) {
  Rng rng(2);
  for (std::uint32_t sample = 0; sample < 100 && !HasFailure(); ++sample) {
    SCOPED_TRACE(sample);
    const Digraph graph = sample < 4 ? Digraph::complete(kSize) : random_digraph(rng);
    for (const bool is_silent : {false, true}) {
      compare_approximate(graph, 0, static_cast<Nodes>(rng.below(1U << kSize)), is_silent, rng);
      compare_approximate(graph, 1, sample % 2 == 0 ? 0b0001 : 0b1110, is_silent, rng);
    }
  }
}

}  // namespace
}  // namespace parley::directed
