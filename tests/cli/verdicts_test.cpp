// Verdicts and metrics say no more, and no less, than an engine has looked at.
#include <gtest/gtest.h>

#include "tests/cli/verb_fixture.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {
namespace {

class Verdicts : public VerbFixture {
 protected:
  // Words with an equals sign are settings.
  Finished on_example(const std::string& verb, const std::string& name, const Words& rest) const {
    Words all{verb, source_dir() + "/examples/" + name + ".json"};
    for (const std::string& word : rest) {
      if (word.find('=') != std::string::npos) all.push_back("--set");
      all.push_back(word);
    }
    return run(all);
  }
  double metric(const std::string& name) const { return result().at("metrics").at(name); }
  std::string of(const std::string& property) const {
    const nlohmann::json all = result().at("verdicts");
    for (const nlohmann::json& verdict : all)
      if (verdict.at("property") == property) return verdict.at("verdict");
    return "";
  }
};

TEST_F(Verdicts, AnyOneProcessOfBrachasMayLie) {
  EXPECT_EQ(on_example("explore", "bracha", {"explore/faulty=1", "--symmetry", "--partial-order"}).status, 0);
  EXPECT_EQ(metric("faulty_sets"), 4);
}

TEST_F(Verdicts, TheFaultySetThatBreaksIsFoundAndReplays) {
  const Words weak{"faults={}",
                   "parameters/sender=2",
                   "parameters/echo_quorum=2",
                   "explore/faulty=1",
                   R"(properties=["totality","integrity"])",
                   "--reduction"};
  EXPECT_EQ(on_example("explore", "bracha", weak).status, 1);
  EXPECT_EQ(metric("faulty_sets"), 3) << "only a sender that lies";
  EXPECT_EQ(of("integrity"), "unknown");
  EXPECT_EQ(run({"replay", path("out/explore-totality-counterexample.trace.jsonl")}).status, 1);
  EXPECT_EQ(of("totality"), "violated");
}

TEST_F(Verdicts, FaultySetsThatCannotBeSearchedAreRefused) {
  for (const Words& wrong : {Words{"explore/faulty=4"}, Words{"n=40", "explore/faulty=13"},
                             Words{"explore/faulty=1", "--checkpoint", path("search")}}) {
    const Finished refused = on_example("explore", "bracha", wrong);
    EXPECT_EQ(refused.status, 2);
    EXPECT_NE(refused.err.find("/explore/faulty"), std::string::npos) << refused.err;
  }
}

TEST_F(Verdicts, ALiarMaySendMessagesOfAnotherAlgorithm) {
  for (const std::string algorithm : {"views", "enumeration"}) {
    const Words lying{"explore/faulty=1", "parameters/algorithm=" + algorithm, "--max-states", "2000"};
    const int status = on_example("explore", "anonymous_election", lying).status;
    EXPECT_TRUE(status == 1 || status == 3) << status;
  }
}

TEST_F(Verdicts, DeepeningGoesOnWhereSomethingIsNotReached) {
  on_example("explore", "two_phase_commit",
             {"--engine", "deepening", "parameters/refusal_odds=1", "explore/crashes=1"});
  EXPECT_GE(metric("faults"), 1);
}

TEST_F(Verdicts, ALongWorkloadIsNoLivelock) {
  on_example("attack", "chord", {"n=5", "t=0", "faults={}", "parameters/lookups=1000", "--budget", "5"});
  EXPECT_EQ(of("answers"), "holds");
}

TEST_F(Verdicts, ACampaignSaysWhatItWasAskedForAndDidNotTry) {
  const Finished done =
      on_example("attack", "bracha", {R"(attack/strategies=["power_loss"])", "--budget", "50"});
  EXPECT_EQ(on_example("attack", "bracha", {"attack/crashes=3", "--budget", "500"}).status, 1) << "a restart forgets";
  EXPECT_NE(done.out.find("no run had the strategy power_loss"), std::string::npos) << done.out;
}

TEST_F(Verdicts, WhatIsNotJudgedEndsNoRun) {
  ASSERT_EQ(on_example("simulate", "nakamoto", {"parameters/confirmations=1"}).status, 1);
  const double cut_short = metric("rounds");
  on_example("simulate", "nakamoto", {"parameters/confirmations=1", R"(properties=["validity"])"});
  EXPECT_GT(metric("rounds"), cut_short);
}

TEST_F(Verdicts, CancelledTimersTakeNoTime) {
  on_example("simulate", "two_phase_commit", {"faults={}", "network/loss=0", "parameters/timeout_ticks=10000"});
  EXPECT_LT(metric("rounds"), 100);
}

TEST_F(Verdicts, RunsThatAnswerNothingCountInTheThroughput) {
  on_example("simulate", "raft", {"max_ticks=700", "--runs", "100"});
  const nlohmann::json intervals = result().at("intervals");
  EXPECT_LT(intervals.at("latency").at("runs"), 100);
  EXPECT_EQ(intervals.at("throughput").at("runs"), 100);
  EXPECT_EQ(metric("rounds"), 700);
}

TEST_F(Verdicts, AReportCarriesOutStudiesAndSweeps) {
  std::filesystem::create_directory(path("papers"));
  EXPECT_EQ(run({"report", path("papers"), "--run"}).status, 2);
  folder_.write("papers/sizes.json", R"({"protocol": "bracha", "n": {"sweep": [4, 5]}, "t": 1})");
  folder_.write("papers/rules.json", R"({"study": "two_colouring", "n": 1000, "parameters": {"rings": 200}})");
  folder_.write("papers/wrong.json", R"({"protocol": "bracha", "n": 4, "t": 1, "parameters": {"typo": 1}})");
  EXPECT_EQ(run({"report", path("papers"), "--run"}).status, 2);
  EXPECT_FALSE(exists("out/rules")) << "nothing is begun";
  std::filesystem::remove(path("papers/wrong.json"));
  EXPECT_EQ(run({"report", path("papers"), "--run"}).status, 0);
  EXPECT_EQ(of("sizes"), "holds");
  EXPECT_NE(read_text(path("out/rules/index.html")).find("94835/393216"), std::string::npos);
  EXPECT_NE(read_text(path("out/index.html")).find("sizes/sweep.html"), std::string::npos);
  EXPECT_TRUE(exists("out/sizes/sweep.html"));
}

}  // namespace
}  // namespace parley::cli
