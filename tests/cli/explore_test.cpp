// What `explore` offers beyond the exhaustive search: runs that never end, random walks, fewest faults; and how such a
// counterexample looks when it is replayed.
#include <algorithm>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "experiment/result.hpp"
#include "tests/cli/verb_fixture.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

class ExploreVerb : public VerbFixture {
 protected:
  static std::string example(const std::string& name) { return source_dir() + "/examples/explore/" + name + ".json"; }
  json verdict(const std::string& property) const {
    const json all = result();
    for (const json& verdict : all.at("verdicts"))
      if (verdict.at("property") == property) return verdict;
    return {};
  }
};

TEST_F(ExploreVerb, ARunThatNeverEndsIsShownAndReplays) {
  EXPECT_EQ(run({"explore", example("philosophers")}).status, 1);
  EXPECT_EQ(verdict("all_eat").at("verdict"), "violated");
  EXPECT_NE(verdict("all_eat").at("note").get<std::string>().find("go on for ever"), std::string::npos);
  EXPECT_GT(result().at("metrics").at("liveness_cycles"), 0);
  const std::string trace = path("out/explore-all_eat-counterexample.trace.jsonl");
  const Finished replayed = run({"replay", trace});
  EXPECT_EQ(replayed.status, 1) << replayed.out << replayed.err;
  EXPECT_NE(replayed.out.find("then for ever:"), std::string::npos) << replayed.out;
  EXPECT_EQ(verdict("replay"), json{});
  // A loop that is cut short leads nowhere.
  std::string text = read_text(trace);
  text.erase(text.rfind("\n{") + 1);
  const std::string cut = folder_.write("cut.trace.jsonl", text).string();
  EXPECT_EQ(run({"replay", cut}).status, 1);
  EXPECT_EQ(verdict("replay").at("verdict"), "violated");
}

// Where a run ends, all ate; but not all runs end.
TEST_F(ExploreVerb, LivenessThatIsLeftOutDecidesNothing) {
  EXPECT_EQ(run({"explore", example("philosophers"), "--liveness", "off"}).status, 3);
  EXPECT_FALSE(result().at("metrics").contains("liveness_cycles"));
  EXPECT_EQ(verdict("all_eat").at("verdict"), "unknown");
  EXPECT_NE(verdict("all_eat").at("note").get<std::string>().find("--liveness on"), std::string::npos);
  EXPECT_EQ(run({"explore", example("philosophers"), "--set", "parameters/manners=2"}).status, 0);
  EXPECT_EQ(result().at("metrics").at("liveness_cycles"), 0);
}

TEST_F(ExploreVerb, WhereAllRunsEndLivenessCanBeLeftOut) {
  const std::string file = folder_.write("small.json", small_document().dump()).string();
  EXPECT_EQ(run({"explore", file, "--liveness", "off"}).status, 0);
}

// With no time-out left to a process that waits for one.
TEST_F(ExploreVerb, WhatABudgetCutsShortIsSaid) {
  const std::string file = source_dir() + "/examples/alternating_bit.json";
  EXPECT_EQ(run({"explore", file}).status, 3);
  const json all = result();
  for (const json& verdict : all.at("verdicts"))
    if (verdict.at("verdict") == "unknown") {
      EXPECT_NE(verdict.at("note").get<std::string>().find("truncated by a budget"), std::string::npos) << verdict;
    }
}

// Processes that time out again and again fill the network: a run has no end, and its states get larger and larger.
TEST_F(ExploreVerb, ADiveTurnsBack) {
  const Words bully{"explore",  source_dir() + "/examples/bully.json",
                    "--set",    "n=3",
                    "--set",    "t=2",
                    "--set",    "faults={}",
                    "--set",    R"(explore/timer_firings="unlimited")",
                    "--set",    R"(properties=["termination"])",
                    "--engine", "dfs"};
  Words words = bully;
  words.insert(words.end(), {"--max-states", "3000"});
  EXPECT_EQ(run(words).status, 3);
  EXPECT_LE(result().at("metrics").at("depth"), 1'000);
  words = bully;
  words.insert(words.end(), {"--timeout", "2"});
  EXPECT_EQ(run(words).status, 3);
  EXPECT_LT(result().at("seconds"), 20);  // so much for a busy machine
}

TEST_F(ExploreVerb, WhatAnEarlierRunFoundIsGone) {
  const Words weak{"explore", example("paxos"), "--set", "parameters/quorum=1"};
  EXPECT_EQ(run(weak).status, 1);
  const std::string left = "out/explore-agreement-counterexample.trace.jsonl";
  EXPECT_TRUE(exists(left));
  const std::string other = path("out/explore-other-counterexample.trace.jsonl");  // of another protocol
  experiment::write_text(other, R"({"parley_trace": 1, "protocol": "bracha", "engine": "explore"})");
  EXPECT_EQ(run({"explore", example("paxos"), "--max-states", "1000"}).status, 3);
  EXPECT_FALSE(exists(left));
  EXPECT_TRUE(std::filesystem::exists(other));
}

TEST_F(ExploreVerb, RandomWalksFindAWeakQuorum) {
  const Words weak{"explore", example("paxos"), "--set", "parameters/quorum=1", "--engine", "random"};
  Words words = weak;
  words.insert(words.end(), {"--walks", "2000", "--seed", "7"});
  EXPECT_EQ(run(words).status, 1);
  const json first = result();
  EXPECT_EQ(run(words).status, 1);
  EXPECT_EQ(result().at("metrics").at("states"), first.at("metrics").at("states"));
  EXPECT_EQ(run({"explore", example("paxos"), "--engine", "random", "--walks", "20"}).status, 3);
}

// A view change and two executions are far beyond the depth that the exhaustive search reaches.
TEST_F(ExploreVerb, WalksRaceBesideTheSearchUnlessTurnedOff) {
  Words words{"explore", source_dir() + "/examples/pbft.json", "--threads", "1"};
  for (const char* setting :
       {"explore/parameters/ignore_prepared=true", "explore/parameters/clients=2", "explore/timer_firings=2",
        R"(properties=["state_machine_safety"])"})
    words.insert(words.end(), {"--set", setting});
  ASSERT_EQ(run(words).status, 1);
  const json metrics = result().at("metrics");
  EXPECT_GT(metrics.at("walks"), 0);
  words.insert(words.end(), {"--walks", "0", "--max-states", std::to_string(metrics.at("states").get<int>())});
  EXPECT_EQ(run(words).status, 3);
  EXPECT_FALSE(result().at("metrics").contains("walks"));
}

TEST_F(ExploreVerb, DeepeningAllowsOneFaultAtATime) {
  json document = small_document();
  document["explore"]["duplications"] = 1;
  const std::string file = folder_.write("small.json", document.dump()).string();
  EXPECT_EQ(run({"explore", file, "--engine", "deepening"}).status, 0);
  EXPECT_EQ(result().at("metrics").at("faults"), 1);
}

// Three processes are too few for one that lies: what is refused unless it is asked for shows why.
TEST_F(ExploreVerb, FewerProcessesThanResilienceAsksForBreakTotality) {
  Words words{"explore", source_dir() + "/examples/bracha.json", "--set", "n=3", "--set", "parameters/sender=2",
              "--set",   "faults/byzantine/0/process=2"};
  const Finished refused = run(words);
  EXPECT_EQ(refused.status, 2);
  EXPECT_NE(refused.err.find("/n: must be greater than 3 t"), std::string::npos) << refused.err;
  words.insert(words.end(), {"--set", "beyond_resilience=true"});
  EXPECT_EQ(run(words).status, 1);
  EXPECT_EQ(verdict("totality").at("verdict"), "violated");
}

TEST_F(ExploreVerb, OptionsThatDoNotFitAreRefused) {
  for (const Words& more :
       {Words{"--walks", "5"}, Words{"--engine", "deepening"}, Words{"--liveness", "maybe"},
        Words{"--engine", "random", "--checkpoint", path("c")}, Words{"--checkpoint", path("no_such_folder/c")},
        Words{"--partial-order", "--checkpoint", path("c")}, Words{"--partial-order", "--spill", path("s")},
        Words{"--partial-order", "--engine", "random"}, Words{"--engine", "random", "--walks", "0"}}) {
    Words words{"explore", example("paxos")};
    words.insert(words.end(), more.begin(), more.end());
    const Finished finished = run(words);
    EXPECT_EQ(finished.status, 2) << more.back();
    EXPECT_EQ(std::count(finished.err.begin(), finished.err.end(), '\n'), 1) << finished.err;
  }
}

// With quorums of one acceptor two values can be chosen.
TEST_F(ExploreVerb, OnlyPropertiesThatAreAskedForEndTheSearch) {
  Words words{"explore", example("paxos"),       "--set", "parameters/quorum=1",
              "--set",   "parameters/ballots=2", "--set", R"(properties=["chooses"])"};
  EXPECT_EQ(run(words).status, 0);
  EXPECT_NE(verdict("chooses").at("note").get<std::string>().find("exhausted"), std::string::npos);
  const json all = result().at("metrics").at("states");
  words.back() = R"(properties=["agreement"])";
  EXPECT_EQ(run(words).status, 1);
  EXPECT_LT(result().at("metrics").at("states"), all);
}

// What a trace says of itself is held against its steps.
TEST_F(ExploreVerb, ARecordedViolationIsNotBelieved) {
  ASSERT_EQ(run({"explore", example("zyzzyva")}).status, 1);
  const std::string whole = read_text(path("out/explore-agreement-counterexample.trace.jsonl"));
  const auto replayed = [&](const std::string& text) {
    return run({"replay", folder_.write("changed.trace.jsonl", text).string()});
  };
  const std::size_t last = whole.rfind("\n{") + 1;
  EXPECT_EQ(replayed(whole.substr(0, last)).status, 1);
  EXPECT_EQ(verdict("agreement").at("verdict"), "holds");
  EXPECT_EQ(verdict("replay").at("note"), "the recorded violation of agreement does not happen");
  std::string other = whole;
  const std::string choices = R"("choices":[)";
  other.insert(other.find(choices, last) + choices.size(), "9");
  const std::string said = replayed(other).err;
  const auto line = std::count(whole.begin(), whole.end(), '\n');
  EXPECT_NE(said.find(fmt::format("line {}, /choices: ", line)), std::string::npos) << said;
}

// The runs that were found are rebuilt after the time is up.
TEST_F(ExploreVerb, TellsWitnessesWhenItsTimeIsUp) {
  const std::string raft = source_dir() + "/examples/raft.json";
  const Finished finished = run({"explore", raft, "--set", "explore/parameters/max_term=2", "--set",
                                 "explore/parameters/operations=2", "--reduction", "--timeout", "1.5"});
  EXPECT_EQ(finished.status, 3) << finished.out << finished.err;
  EXPECT_NE(verdict("leader"), json{});
}

TEST_F(ExploreVerb, SaysWhereThereIsNoSymmetry) {
  const Finished finished = run({"explore", example("duel"), "--symmetry"});
  EXPECT_NE(finished.out.find("without symmetry: duel has none"), std::string::npos) << finished.out;
}

TEST_F(ExploreVerb, FamousBugsAreExamples) {
  for (const std::string name : {"zyzzyva", "fab", "ben_or"}) {
    EXPECT_EQ(run({"explore", example(name)}).status, 1) << name;
    const std::string property = name == "fab" ? "progress" : "agreement";
    EXPECT_EQ(run({"replay", path("out/explore-" + property + "-counterexample.trace.jsonl")}).status, 1) << name;
    EXPECT_EQ(verdict("replay"), json{}) << name;
  }
}

}  // namespace
}  // namespace parley::cli
