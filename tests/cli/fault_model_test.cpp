// What the program says about the fault model: scopes, limits, and scenarios that keep their assumptions.
#include <set>

#include <nlohmann/json.hpp>

#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class FaultModel : public ScriptFixture {
 protected:
  // As `part:name`.
  std::set<std::string> scope(int status, const std::string& command) const {
    expect_output(status, command + " --threads 1 --json result.json", "faults off: ");
    const nlohmann::json parts = nlohmann::json::parse(read_text(folder_.path() / "result.json")).at("scope");
    std::set<std::string> names;
    for (const auto& [part, items] : parts.items())
      for (const nlohmann::json& item : items) names.insert(part + ":" + item.at("name").get<std::string>());
    return names;
  }

  static std::string source(const std::string& bound) { return " --source $SOURCE/examples/bounds/" + bound + " "; }
  static std::string on(const std::string& bound) {
    return " $SOURCE/examples/bounds/" + bound + "/experiment.json" + source(bound);
  }
};

TEST_F(FaultModel, AScopeNamesTheFaultsAndOnlyTheLimitsThatCut) {
  const std::string bracha = " $SOURCE/examples/bracha.json ";
  const std::set<std::string> attack = scope(0, "parley attack --budget 200" + bracha);
  for (const char* name : {"faults_on:byzantine", "faults_off:loss", "faults_off:restarts", "limits:budget"})
    EXPECT_TRUE(attack.contains(name)) << name;
  EXPECT_TRUE(scope(1, "parley attack" + bracha + "--set attack/loss=true").contains("faults_on:loss"));
  EXPECT_TRUE(scope(0, "parley simulate" + bracha).contains("faults_off:loss"));
  EXPECT_FALSE(scope(0, "parley explore" + on("blocking")).contains("limits:timer_firings"));
  EXPECT_TRUE(
      scope(3, "parley explore" + on("blocking") + "--set explore/timer_firings=0").contains("limits:timer_firings"));
}

TEST_F(FaultModel, ACampaignEndsAtItsMemoryLimitAndOnSigterm) {
  const std::string attack = "parley attack $SOURCE/examples/bracha.json --effort 10000";
  EXPECT_TRUE(scope(3, attack + " --max-memory 1").contains("limits:memory"));
  EXPECT_TRUE(
      scope(3, "timeout --preserve-status 3 " + attack + " --set n=99 --set t=32").contains("limits:interrupt"));
}

TEST_F(FaultModel, TheScenarioOfATimedFindingPassesOnceItIsFixed) {
  for (const std::string verb : {"explore", "attack", "simulate"}) {
    const std::string untimed = verb == "attack" ? "" : " --set attack={}";
    std::string command = "parley " + verb + on("takeover");
    expect_status(1, command.append("--set parameters/wait=99 --out ").append(verb).append(untimed));
    expect_status(1, "parley test " + verb + source("takeover"));
    expect_status(0, "parley test " + verb + source("takeover") + "--set parameters/wait=122");
  }
  expect_status(1, "parley attack" + on("retry") + "--set parameters/timeout=19 --out slow");
  expect_status(0, "parley test slow" + source("retry") + "--set parameters/timeout=20");
}

// In this design two validators lock on different values, and nothing releases them.
TEST_F(FaultModel, AStallNamesTheLockThatBlocksIt) {
  expect_output(1, "parley test $SOURCE/examples/flaws/ibft/attack.scenario --source $SOURCE/examples/flaws/ibft",
                "never changes again,\n                lock: [] -> [Prepare{");
}

TEST_F(FaultModel, AScenarioWithoutEvidenceIsUnknown) {
  const std::string silent = "set protocol=bracha\nset n=4\nset t=1\nset parameters/sender=3\nbyzantine p3\nrun\n";
  for (const char* ending : {"", "expect agreement\n"}) {
    folder_.write("silent.scenario", silent + ending);
    expect_output(3, "parley test silent.scenario", "never tested");
  }
  folder_.write("silent.scenario", silent + "expect no output *\n");
  expect_status(0, "parley test silent.scenario");
}

TEST_F(FaultModel, AScenarioCutsABroadcast) {
  const std::string start = "set protocol=bracha\nset n=4\nset t=1\nscripted\nstart p0 crash_at=1 reaches=";
  folder_.write("cut.scenario", start + "p1,p3\nexpect message p0 -> p1,p3\nexpect no message p0 -> p2\n");
  expect_status(0, "parley test cut.scenario");
  folder_.write("cut.scenario", start + "p4\n");
  expect_output(2, "parley test cut.scenario", "line 5: expected a process up to p3");
}

TEST_F(FaultModel, EveryEngineTossesBothSidesOfACoin) {
  expect_status(0, "mkdir toss && cp $SOURCE/examples/bounds/basics.hpp .");
  folder_.write("toss/experiment.json",
                R"({"protocol": "toss", "n": 1, "t": 0, "runs": 40, "properties": ["agreement"]})");
  folder_.write("toss/toss.hpp", R"(#include "../basics.hpp"
#include "protocols/core/coin.hpp"
namespace parley::toss {
struct Protocol : bounds::Basics<> {
  struct Config { std::uint32_t n = 1, t = 0; std::uint64_t coin_seed = 0, side = 0; };
  struct State { CoinShares shares; };
  using Message = CoinShare;
  static constexpr std::string_view kName = "toss";
  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config&, State&, Context<Protocol>& c) { c.send(c.self(), c.sign(CommonCoinName{})); }
  static void on_message(const Config& config, State& s, ProcessId, const Message& share, Context<Protocol>& c) {
    s.shares.add(config, share);
    c.emit({config.side});
    if (const auto coin = toss_coin(config, {}, s.shares, c)) c.emit({*coin % 2});
  }
};
})");
  for (const std::string verb : {"explore", "attack", "simulate"})
    for (const char* side : {"0", "1"}) {
      expect_status(1,
                    "rm -rf out; parley " + verb + " toss/experiment.json --source toss --set parameters/side=" + side);
      EXPECT_EQ(expect_status(1, "parley replay out/*.jsonl --source toss").find("diverges"), std::string::npos);
      expect_output(1, "parley test out --source toss", "agreement is violated");
    }
}

TEST_F(FaultModel, AnOutageOutlastsADisputeDelayOfADay) {
  folder_.write("outage.json", R"({"protocol": "lightning", "n": 3, "t": 1, "attack": {"timing": "timed", "crashes": 4},
      "parameters": {"payments": 3, "close_height": 8, "to_self_delay": 144, "offline_blocks": 200},
      "network": {"fifo": true, "synchrony": {"delta": 10}}})");
  expect_output(1, "parley attack outage.json --effort 60", "violates no_loss");
}

}  // namespace
}  // namespace parley::cli
