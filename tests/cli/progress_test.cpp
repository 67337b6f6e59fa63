// Bounds on progress. The expected times are worked out from the protocol: a beat takes 100 ticks, and an answer two
// message delays.
#include <fmt/format.h>

#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class Progress : public ScriptFixture {
 protected:
  void check_only(const std::string& property) const {
    folder_.write("e.json", R"({"protocol": "session", "n": 2, "t": 0, "attack": {"pin": ["all"]}, "properties": [")" +
                                property + R"("]})");
    folder_.write("overtaken.scenario", "experiment e.json\ndeliver p1 -> p0 {kind: Request}\n");
  }
  void expect(int status, const std::string& command, const std::string& text = "") const {
    expect_output(status, "parley " + command + " --threads 1 --source $SOURCE/tests/cli/progress", text);
  }
  void expect_finding_repeats() const {
    expect(1, "replay out/attack-counterexample.trace.jsonl --json replay.json", " is violated");
    expect_status(1, "grep diverges replay.json");
    expect(1, "test --strict out/attack-counterexample.scenario", " is violated");
  }
};

TEST_F(Progress, BookkeepingNeverChangesTheVerdict) {
  check_only("answered");
  for (const std::string extra : {"none", "packet_count", "numbered_pings", "last_heard", "uptime", "round_trip",
                                  "lamport", "jitter", "capped_count", "per_peer_bytes", "idle_ticks"}) {
    const std::string attack = "attack e.json --budget 100 --set parameters/extra=" + extra;
    expect(1, attack, "answered is violated");
    expect(0, attack + " --set parameters/retry_beats=5");
  }
}

TEST_F(Progress, ADerivedBoundIsGenerousAndNamed) {
  check_only("answered");
  expect(0, "test overtaken.scenario --set parameters/retry_beats=20000");
  expect(0, "attack e.json --budget 50 --set parameters/retry_beats=20000 --set attack/max_steps=10");
  expect(1, "attack e.json --set parameters/extra=uptime", "--set attack/within/answered=TICKS");
  expect_finding_repeats();
  const std::string slow =
      "test overtaken.scenario --set parameters/retry_beats=3000 --set attack/odds/run/confirming_steps=1";
  expect(1, slow, "a bound derived from");
  expect(0, slow + " --set attack/within/answered=400000");
}

TEST_F(Progress, ADeclaredBoundIsExact) {
  check_only("answered");
  for (const int beats : {1, 7, 2000})
    for (const int slack : {0, -1})
      expect(slack < 0 ? 1 : 0,
             fmt::format("test overtaken.scenario --set parameters/retry_beats={} --set attack/within/answered={}",
                         beats, 100 * beats + 2 + slack));
}

TEST_F(Progress, ABoundInTheCodeGrowsWithTheDelaysAndYieldsToTheExperiment) {
  check_only("prompt");
  const std::string attack =
      "attack e.json --budget 500 --set network/synchrony/delta=40 --set parameters/retry_beats=";
  expect(0, attack + "3");
  expect(1, attack + "4", "its declared bound");
  expect_finding_repeats();
  expect(0, attack + R"(4 --set 'attack/within/prompt={"ticks": 400, "delays": 2}')");
  expect(1, attack + "3 --set attack/within/prompt=302", "302 ticks");
  expect(0, "simulate e.json --set parameters/retry_beats=4", "only attack and test check bounds");
}

TEST_F(Progress, ProofsNeedNotWaitForTheBound) {
  check_only("answered");
  const std::string attack = "attack e.json --budget 200 --set attack/within/answered=9223372036854775807";
  expect(1, attack, "repeats for ever");
  expect(1, attack + " --set parameters/last_ping=3");
  expect(3, attack + " --set parameters/extra=uptime --set attack/max_steps=10", "the declared bound had not run out");
}

TEST_F(Progress, WhatMustRecurMayNeverHalt) {
  check_only("alive");
  expect(0, "attack e.json --budget 100");
  for (const std::string halt : {"last_pong=1", "last_pong=50", "last_pong=1000", "last_ping=50"}) {
    expect(1, "attack e.json --budget 2000 --set parameters/" + halt, "no output shows progress");
    expect_finding_repeats();
  }
  expect_status(0, R"(sed -E '1s/"owed_from":[0-9]+/"owed_from":1/' out/attack-*.trace.jsonl >early.trace.jsonl)");
  expect(1, "replay early.trace.jsonl", "does not happen");
  expect(1, "attack e.json --set parameters/last_pong=50 --set attack/again_within/alive=9000000000",
         "repeats for ever");
}

TEST_F(Progress, RecoveryMayTakeLongerThanLaterProgress) {
  check_only("alive");
  const std::string test = "test overtaken.scenario --set attack/again_within/alive=";
  expect(0, test + "102");
  expect(1, test + "101", "makes no further progress");
  expect(0, test + "100 --set attack/within/alive=102");
  expect(1, test + "99 --set attack/within/alive=102");
}

TEST_F(Progress, ABadBoundIsRefused) {
  check_only("answered");
  for (const std::string bad : {"within=5", "within/nothing=5", "within/answered=0", "again_within/alive=-1",
                                "within/answered=soon", "within/answered/seconds=1", "within/answered={}"})
    expect(2, "attack e.json --set attack/" + bad, "/attack/" + bad.substr(0, bad.find('=')));
}

}  // namespace
}  // namespace parley::cli
