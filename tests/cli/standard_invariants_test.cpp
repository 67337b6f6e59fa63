// signs_once, same_state_at and bounded_memory in every engine, for misses and for false alarms.
#include "tests/cli/script_fixture.hpp"
#include "tests/sample_size.hpp"

namespace parley::cli {
namespace {

class StandardInvariants : public ScriptFixture {
 protected:
  void expect_voter(int status, const std::string& verb, const std::string& flaw, const std::string& text) const {
    folder_.write("e.json", R"({"protocol": "voter", "n": 3, "t": 0, "attack": {"crashes": 1},
                                "explore": {"crashes": 1, "restarts": 1}})");
    expect_output(status, "parley " + verb + " --threads 1 e.json --set parameters/flaw=" + flaw + source_, text);
  }

  std::string source_ = " --source $SOURCE/tests/cli/voter";
};

TEST_F(StandardInvariants, ASecondSignatureAfterARestartIsFound) {
  const char* bounded = small_or_whole("explore --walks 500 --engine bounded", "explore --engine bounded");
  for (const char* verb : {"attack --budget 3000", "explore", "explore --symmetry", "explore --reduction",
                           "explore --partial-order", bounded}) {
    SCOPED_TRACE(verb);
    expect_voter(std::string_view(verb).ends_with("bounded") ? 3 : 0, verb, "none", "one_vote");  // no full search
    for (const char* flaw : {"forgets", "sends_first"}) expect_voter(1, verb, flaw, "The conflicting signatures");
  }
  expect_output(1, "parley test out/attack-counterexample.scenario" + source_, "one_vote is violated");
  expect_output(1, "parley replay out/attack-counterexample.trace.jsonl" + source_, "one_vote is violated");
}

TEST_F(StandardInvariants, ASimulationComparesSignaturesToo) {
  const std::string verb = R"(simulate --set 'faults={"crashes": [{"process": 0, "at_tick": 3, "restart_at_tick": 4},
      {"process": 1, "at_tick": 5, "restart_at_tick": 6}, {"process": 0, "at_tick": 9, "restart_at_tick": 10},
      {"process": 2, "at_tick": 11, "restart_at_tick": 12}]}')";
  expect_voter(0, verb, "none", "one_vote");
  expect_voter(1, verb, "forgets", "The conflicting signatures");
}

TEST_F(StandardInvariants, ReplicasThatDivergeAreFound) {
  for (const char* verb : {"attack --budget 100", "explore", "simulate"})
    expect_voter(1, verb, "applies_own_id", "same_state is violated");
}

TEST_F(StandardInvariants, AFloodExceedsALimitThatNothingEnforces) {
  const std::string attack = "attack --budget 3000 --set t=1";
  const std::string control = small_or_whole<std::string>("attack --budget 500 --set t=1", attack);
  expect_voter(0, control, "none", "bounded_memory");
  expect_voter(1, attack, "keeps_all", "bounded_memory is violated");
  expect_voter(1, attack, "keeps_sealed", "bounded_memory is violated");
  expect_voter(0, control + " --set attack/odds/lies/longest_flood=8", "keeps_all", "memory was still growing");
}

}  // namespace
}  // namespace parley::cli
