// Verdicts stay right when the deciding event is far away.
#include <fmt/format.h>

#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class Horizons : public ScriptFixture {
 protected:
  void expect(int status, const std::string& command, const std::string& horizon, const std::string& property,
              const std::string& text = "") const {
    folder_.write("e.json", R"({"protocol": "horizons", "n": 2, "t": 0, "attack": {"pin": ["all"]}, "properties": [")" +
                                property + R"("], "parameters": {"horizon": ")" + horizon + R"("}})");
    expect_output(status, "parley " + command + " --threads 1 --source $SOURCE/tests/cli/horizons", text);
  }
};

TEST_F(Horizons, ADistantDeadlineIsDeclared) {
  const std::string attack = "attack e.json --budget 1 --set attack/timing=timed --set parameters/far=";
  for (const std::string horizon : {"by_clock", "at_count"}) {
    expect(0, attack + "20000", horizon, "finishes");
    expect(1, attack + "1000000000", horizon, "finishes", "attack/within/finishes");
    expect(3, attack + "1000000000 --set attack/within/finishes=10000000000", horizon, "finishes", "had not run out");
  }
  expect(0, attack + "500000 --set attack/within/finishes=5000000 --set attack/max_steps=2000", "at_count", "finishes");
  expect(1, attack + "0", "never", "finishes");
}

TEST_F(Horizons, ALiarPutsOffTimeoutsForAsLongAsTheProtocolLetsIt) {
  const std::string attack =
      "attack e.json --effort 1 --set n=3 --set t=1 --set attack/timing=timed --set network/synchrony/delta=5 "
      "--set parameters/far=";
  expect(1, attack + "1", "by_higher_views", "finishes", "a livelock");
  expect(1, "test out/attack-counterexample.scenario", "by_higher_views", "finishes");
  expect(0, attack + "5", "so_many_times", "finishes");
  expect(0, attack + "5 --set attack/within/finishes=600", "so_many_times", "finishes");
  expect(1, attack + "50 --set attack/within/finishes=2000", "so_many_times", "finishes", "its declared bound");
  expect(1, "test out/attack-counterexample.scenario", "so_many_times", "finishes");
  expect(0, "test out/attack-counterexample.scenario --set attack/within/finishes=5100", "so_many_times", "finishes");
  expect(1, attack + "100000", "so_many_times", "finishes", "attack/within/finishes");
  expect(3, attack + "100000 --set attack/within/finishes=10000100", "so_many_times", "finishes", "had not run out");
}

TEST_F(Horizons, FaultsLeaveTimeForExponentialBackOff) {
  expect(0, "attack e.json --effort 1", "back_off", "finishes");
}

TEST_F(Horizons, AMessageIsLostOnlyIfItCanArriveDuringTheOutage) {
  expect(1, "attack e.json --set attack/timing=timed --set attack/crashes=1", "late_message", "finishes");
  expect(1, "test out/attack-counterexample.scenario", "late_message", "finishes");
  folder_.write("early.scenario",
                "experiment e.json\nset attack/timing=timed\nset attack/crashes=1\ncrash p1\nfire p0\ndrop p0 -> p1\n"
                "restart p1\nat 1000.5\n");
  expect(1, "test early.scenario --strict", "late_message", "finishes", "that time has passed");
}

// The effort is ample, since it also caps the CPU time, and the finding takes half a minute on a slow machine.
TEST_F(Horizons, FaultsMeetADistantTimerBesideHeartbeats) {
  for (const std::string far : {"1000", "30000"})
    expect(1, "attack e.json --effort 60 --set attack/timing=timed --set attack/crashes=1 --set parameters/far=" + far,
           "crash_in_window", "silence");
}

TEST_F(Horizons, OneProcessTakesAllRestarts) {
  const std::string attack = "attack e.json --effort 1 --set parameters/far=256 --set attack/crashes=";
  expect(1, attack + "256", "many_starts", "silence");
  expect(0, attack + "255", "many_starts", "silence");
}

TEST_F(Horizons, ALargeDrawReachesItsEnd) {
  expect(1, "attack e.json --effort 1 --set parameters/far=4294967296", "zero_drawn", "silence");
}

TEST_F(Horizons, ADuplicateWaitsUntilItsNumberWrapsAround) {
  const std::string attack = "attack e.json --effort 1 --set parameters/far=256 --set attack/duplication=";
  expect(1, attack + "true", "wrapped_number", "silence");
  expect(0, attack + "false", "wrapped_number", "silence");
}

TEST_F(Horizons, ATimerNeedsNoEnumerator) {
  for (const std::string verb : {"attack", "explore", "simulate"}) {
    expect(1, fmt::format("{0} e.json --set explore/timer_firings=2 --out {0}", verb), "unnamed_timer", "silence",
           "scenario: " + verb);
    expect(1, fmt::format("replay {}/*.trace.jsonl", verb), "unnamed_timer", "silence", "silence is violated");
    expect(1, "test --strict " + verb, "unnamed_timer", "silence", "silence is violated");
  }
}

TEST_F(Horizons, AllowingALiarAlsoCoversRunsWithoutOne) {
  expect(1, "explore e.json --set n=3 --set t=1 --set explore/faulty=1", "all_vote", "silence");
  expect(1, "replay out/explore-silence-counterexample.trace.jsonl", "all_vote", "silence");
}

}  // namespace
}  // namespace parley::cli
