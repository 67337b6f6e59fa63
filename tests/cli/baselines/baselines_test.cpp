// Tendermint, Bullshark, the common subset and Lightning under each verb, and stake and coin keys as users give them.
#include <nlohmann/json.hpp>

#include "tests/cli/script_fixture.hpp"
#include "tests/sample_size.hpp"

namespace parley::cli {
namespace {

using Baselines = ScriptFixture;

std::string command(const std::string& verb, const std::string& protocol, const std::string& options = "") {
  return "parley " + verb + " \"$SOURCE\"/examples/" + protocol + ".json " + options;
}

TEST_F(Baselines, RunUnderEveryEngine) {
  for (const char* protocol : {"tendermint", "bullshark", "common_subset", "lightning"}) {
    expect_status(0, command("simulate", protocol, "--runs 20"));
    expect_status(0, command("attack", protocol, small_or_whole("--effort 0.3", "--effort 1")));
    expect_output(3, command("explore", protocol, "--set explore/max_departures=1"), "at most k = 1");
    // A busy machine may start Lightning's parties some blocks late.
    const bool is_timed = protocol == std::string("lightning");
    expect_status(0, command("up", protocol, is_timed ? "--set deploy/tick_ms=15 --set 'faults={}'" : ""));
    expect_status(0, "parley replay out/up.trace.jsonl");
  }
}

TEST_F(Baselines, StoresTakeLoad) {
  for (const char* protocol : {"tendermint", "bullshark"})
    expect_output(0, command("load", protocol, "--set 'faults={}' --seconds 1 --warm-up 0"), "linearizability");
}

TEST_F(Baselines, AThirdOfTheStakeForksTendermintAndIsNamed) {
  const std::string fork = "parley test --strict $SOURCE/tests/cli/baselines/tendermint_fork.scenario --set ";
  expect_output(1, fork + R"('properties=["state_machine_safety"]')", "state_machine_safety is violated");
  // Both would be unknown without evidence.
  expect_status(0, fork + R"('properties=["no_framing", "accountability"]')");
}

TEST_F(Baselines, ALightningPartyThatStaysOfflineLosesFunds) {
  const std::string attack = command("attack", "lightning", "--effort 10 --set attack/loss=false");
  expect_output(1, attack + " --set parameters/offline_blocks=6", "no_loss is violated");
  expect_status(1, "parley test out/attack-counterexample.scenario");
}

TEST_F(Baselines, TheExplorerTriesEachFullSetOfFaultyStake) {
  const std::string found =
      expect_status(3, command("explore", "tendermint", "--set explore/faulty=2 --set explore/max_departures=0"));
  for (const char* set : {"{0}", "{1}", "{2, 3}", "{2, 4}", "{3, 4}"})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, std::string("Byzantine ") + set, found);
  for (const char* set : {"{0, ", "{1, ", "{2}", "{4}", "{}"})
    EXPECT_PRED_FORMAT2(testing::IsNotSubstring, std::string("Byzantine ") + set, found);
}

TEST_F(Baselines, StakeIsCheckedAndMayExceedN) {
  const std::string attack = command("attack", "bullshark", "--budget 20 --set parameters/stake=");
  expect_status(0, attack + "[30,30,20,20] --set t=33 --set attack/faulty=20");
  expect_output(2, attack + "[30,30,20,20] --set t=34", "at most 33");
  expect_output(2, attack + "[30,30,20,20]", "none can be faulty");
  expect_output(2, attack + "[1,1,1]", "/parameters/stake");
  expect_output(2, attack + "[1,1,1,0]", "weights of at least 1");
}

TEST_F(Baselines, ANodeAsksForCoinKeys) {
  expect_status(0, command("up", "common_subset", "--set n=1 --set t=0 --set 'faults={}'"));
  nlohmann::json cluster = nlohmann::json::parse(read_text(folder_.path() / "out/up/cluster.json"));
  EXPECT_EQ(cluster.erase("coin"), 1U);
  folder_.write("out/up/cluster.json", cluster.dump());
  const std::string node = "parley node --cluster out/up/cluster.json --id 0 --out again --seconds 1";
  expect_output(2, node, "parley member deal-coin");
  expect_output(0, "parley member deal-coin --cluster out/up/cluster.json && " + node, "Subset{");
}

// A receiver takes the leader's word for what was certified, and the decision is the common coin plus that value.
constexpr const char* kCertified = R"(
#include "protocols/core/coin.hpp"
#include "protocols/core/problems/consensus.hpp"
namespace parley::certified {
struct Decide { bool value; CoinShares votes; };
struct Protocol {
  struct Config { std::uint32_t n, t; Stake stake; std::uint64_t coin_seed = 0; };
  using State = CoinShares;
  using Message = std::variant<CoinShare, Decide>;
  using Durable = NoDurable; using Record = NoRecord; using Timer = NoTimer;
  using Output = problems::ValueDecided; using Problem = problems::Consensus;
  static constexpr std::string_view kName = "certified";
  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config&, State&, Context<Protocol>& c) { c.send({0}, c.sign(CommonCoinName{})); }
  static void on_timer(const Config&, State&, const Timer&, Context<Protocol>&) {}
  static void on_message(const Config& config, State& votes, ProcessId, const Message& m, Context<Protocol>& c) {
    if (const auto* decide = std::get_if<Decide>(&m)) {
      if (decide->votes.proves(config, {})) c.emit({(*toss_coin(config, {}, decide->votes, c) + decide->value) % 2});
    } else if (c.self().value == 0 && votes.add(config, std::get<CoinShare>(m)) && votes.has_quorum(config)) {
      c.multicast(ProcessSet::first(config.n), Decide{false, votes});
    }
  }
  static std::optional<ConfigProblem> validate(const Config& config) { return Committee(config).validate(config.t); }
  static Problem problem(const Config&, const ProcessSet& correct) { return {correct, {0, 1}, {}, {}, {}}; }
};
})";

TEST_F(Baselines, AUsersProtocolCombinesStakeCertificatesAndTheCoin) {
  expect_status(0, "mkdir certified");
  folder_.write("certified/certified.hpp", kCertified);
  folder_.write("e.json", R"({"protocol": "certified", "n": 4, "t": 33, "parameters": {"stake": [30, 30, 20, 20]}})");
  expect_status(0, "parley simulate e.json --source certified && parley up e.json --source certified");
  expect_output(1,
                R"(parley explore e.json --source certified --set explore/faulty=33 --set 'properties=["agreement"]')",
                "agreement is violated");
  expect_status(0, "parley up e.json --source certified --set parameters/stake=[50,40,9,1]");
  expect_output(
      2, "parley simulate e.json --source certified --set parameters/stake=[90000000000,1,1,1] --set t=4294967297",
      "make that a std::uint64_t");
}

// A receiver counts signatures instead of signers.
constexpr const char* kListed = R"(
#include "protocols/core/problems/consensus.hpp"
#include "protocols/core/process.hpp"
namespace parley::listed {
struct Vote {};
struct Votes { std::vector<Signed<Vote>> all; };
struct Protocol {
  struct Config { std::uint32_t n, t; };
  struct State {};
  using Message = std::variant<Votes>;
  using Durable = NoDurable; using Record = NoRecord; using Timer = NoTimer;
  using Output = problems::ValueDecided; using Problem = problems::Consensus;
  static constexpr std::string_view kName = "listed";
  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config&, State&, Context<Protocol>& c) { c.emit({0}); }
  static void on_timer(const Config&, State&, const Timer&, Context<Protocol>&) {}
  static void on_message(const Config&, State&, ProcessId, const Message& m, Context<Protocol>& c) {
    if (std::get<Votes>(m).all.size() > 1) c.emit({1});
  }
  static std::optional<ConfigProblem> validate(const Config&) { return {}; }
  static Problem problem(const Config&, const ProcessSet& correct) { return {correct, {0, 1}, {}, {}, {}}; }
};
})";

TEST_F(Baselines, TheExplorerSaysWhenItsListsOfSignaturesWereShort) {
  expect_status(0, "mkdir listed");
  folder_.write("listed/listed.hpp", kListed);
  folder_.write("e.json", R"({"protocol": "listed", "n": 3, "t": 1, "properties": ["agreement"]})");
  const std::string explore = "parley explore e.json --source listed --set explore/faulty=1";
  expect_output(0, explore, "raise explore/max_sequence");
  expect_output(1, explore + " --set explore/max_sequence=2", "agreement is violated");
}

TEST_F(Baselines, ASweepSaysThatOnlySomePointsTestedAProperty) {
  const std::string sweep = R"(--set 'faults={}' --set 'load/simulated={"sweep": [true, false]}' --seconds 0.5)";
  expect_output(0, command("load", "tendermint", sweep + " --set load/max_steps=20000"),
                "at every point that tested it");
}

// Only a Byzantine twin has the value 7.
TEST_F(Baselines, AHangingLiarDoesNotUseUpTheEffort) {
  expect_status(0,
                "parley new starter && sed -i 's/if (state.echoes.from.) return;/"
                "static bool hung = false; if (config.value == 7 \\&\\& !std::exchange(hung, true))"
                " for (volatile int k = 0;; k = 0) {} &/;"
                " s/^ private:/static Config second_face(Config c) { c.value = 7; return c; }&/' starter/starter.hpp");
  expect_output(0, "parley attack starter/experiment.json --source starter --effort 5 --budget 2000 --threads 1",
                "of 2000 runs were abandoned");
}

}  // namespace
}  // namespace parley::cli
