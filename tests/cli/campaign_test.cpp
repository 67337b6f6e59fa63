// `parley attack` on the shipped examples: drawn configurations, budgets, coverage reports and per-client progress.
#include "support/sanitized.hpp"
#include "tests/cli/verb_fixture.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {
namespace {

class Campaigns : public VerbFixture {
 protected:
  // A word with `=` is a setting.
  Finished attack(const std::string& example, const Words& given) {
    Words words{"attack", source_dir() + "/examples/" + example + ".json"};
    for (const std::string& word : given) {
      if (word.find('=') != std::string::npos) words.emplace_back("--set");
      words.push_back(word);
    }
    return run(words);
  }
  double metric(const std::string& name) const { return result().at("metrics").at(name); }
};

TEST_F(Campaigns, DrawnConfigurationsExposeFigureEightOfTheRaftPaper) {
  // As written, a leader's own entry travels with the older ones, which hides the flaw.
  auto experiment = nlohmann::json::parse(read_text(source_dir() + "/examples/raft.json"));
  experiment["parameters"].update({{"commit_earlier_terms", true}, {"max_batch", 64}});
  std::ofstream(path("raft.json")) << experiment;
  ASSERT_EQ(run({"attack", path("raft.json"), "--effort", "10"}).status, 1);
  EXPECT_FALSE(result().at("configuration").empty());
  EXPECT_EQ(run({"replay", path("out/attack-counterexample.trace.jsonl")}).status, 1);
}

TEST_F(Campaigns, TheCommandLineGoesBeforeTheOverridesInTheFile) {
  Words given{"parameters/algorithm=chang_roberts", "--conform", "--budget", "200"};
  ASSERT_EQ(attack("ring_election", given).status, 0);
  EXPECT_EQ(metric("conforming_runs"), 200);
  given.emplace_back("attack/parameters/0/algorithm=itai_rodeh");
  ASSERT_EQ(attack("ring_election", given).status, 3);
  EXPECT_GT(metric("out_of_scope_runs"), 0);
}

TEST_F(Campaigns, ExploreSaysThatItsOverridesReplaceASetting) {
  const std::string file = source_dir() + "/examples/ring_election.json";
  const Finished replaced = run({"explore", file, "--set", "parameters/algorithm=itai_rodeh"});
  EXPECT_NE(replaced.out.find("set explore/parameters/algorithm"), std::string::npos) << replaced.out;
  EXPECT_EQ(run({"explore", file}).out.find("explore uses"), std::string::npos);
}

TEST_F(Campaigns, PinnedParametersLeaveLinesAndKindsUnreachedAndSaySo) {
  const Finished pinned = attack("hotstuff", {"parameters/checkpoint_interval=0", "--budget", "200"});
  ASSERT_EQ(pinned.status, 0);
  EXPECT_NE(pinned.out.find("never reached: checkpoint.cpp:"), std::string::npos) << pinned.out;
  const double reached = metric("handler_lines_reached");
  ASSERT_EQ(attack("hotstuff", {"--budget", "800"}).status, 0);
  EXPECT_GT(metric("handler_lines_reached"), std::max(reached, 0.95 * metric("handler_lines")));
  EXPECT_EQ(result().at("undelivered_kinds"), nlohmann::json::array());
  ASSERT_EQ(attack("raft", {R"(attack/pin=["all"])", "parameters/snapshot_entries=0", "--budget", "50"}).status, 0);
  EXPECT_EQ(metric("configurations"), 1);
  EXPECT_EQ(result().at("undelivered_kinds"),
            nlohmann::json::array({"InstallSnapshot", "Hello", "Audit", "Census", "Recall", "Recollection"}));
}

TEST_F(Campaigns, EffortGivesTheSameRunsOnAnyNumberOfThreads) {
  ASSERT_EQ(attack("bracha", {"--effort", "0.5", "--threads", "1"}).status, 0);
  const double steps = metric("steps");
  EXPECT_GT(metric("runs_with_mirror"), 0);
  ASSERT_EQ(attack("bracha", {"--effort", "0.5", "--threads", "3"}).status, 0);
  EXPECT_EQ(metric("steps"), steps);
}

TEST_F(Campaigns, ShrinkingKeepsAByzantineProcess) {
  ASSERT_EQ(attack("pbft", {"attack/faulty=2", "--budget", "2000"}).status, 1);
  std::ifstream trace(path("out/attack-counterexample.trace.jsonl"));
  nlohmann::json header;
  trace >> header;
  EXPECT_EQ(header.at("experiment").at("t"), 1);
  EXPECT_FALSE(header.at("faulty").empty());
}

TEST_F(Campaigns, NothingHoldsThatTheCounterexampleBreaks) {
  const auto violated = [&] {
    std::set<std::string> names;
    const nlohmann::json verdicts = result().at("verdicts");
    for (const nlohmann::json& verdict : verdicts)
      if (verdict.at("verdict") == "violated") names.insert(verdict.at("property").get<std::string>());
    // Only replay checks the clients' history; a campaign must report the same failure under its monitor's name.
    if (names.erase("clients_linearizable") > 0) names.insert("linearizability");
    return names;
  };
  for (const char* faulty : {"attack/faulty=2", "attack/faulty=4"}) {
    ASSERT_EQ(attack("pbft", {faulty, "--budget", "2000"}).status, 1);
    const std::set<std::string> reported = violated();
    ASSERT_EQ(run({"replay", path("out/attack-counterexample.trace.jsonl")}).status, 1);
    EXPECT_TRUE(std::ranges::includes(reported, violated())) << testing::PrintToString(violated());
  }
}

TEST_F(Campaigns, ReplayTakesSettings) {
  ASSERT_EQ(attack("bracha", {"parameters/delivery_quorum=1"}).status, 1);
  const auto replay = [&](const std::string& setting) {
    return run({"replay", path("out/attack-counterexample.trace.jsonl"), "--set", setting});
  };
  EXPECT_PRED_FORMAT2(testing::IsNotSubstring, "diverges", replay("parameters/delivery_quorum=1").out);
  const Finished fixed = replay("parameters/delivery_quorum=3");
  EXPECT_EQ(fixed.status, 1);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "diverges at step", fixed.out);
  EXPECT_FALSE(result().contains("explanations"));
  const Finished refused = replay("parameters/delivery_quorum=many");
  EXPECT_EQ(refused.status, 2);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "(from --set parameters/delivery_quorum)", refused.err);
  folder_.write("a.counterexample.json", "{}");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "expected the trace of a protocol with --set",
                      run({"replay", path("a.counterexample.json"), "--set", "n=4"}).err);
}

TEST_F(Campaigns, AStallIsNoEvidenceForOtherSettings) {
  ASSERT_EQ(attack("bracha", {"parameters/delivery_quorum=4", R"(attack/pin=["all"])"}).status, 1);
  const std::string trace = path("out/attack-counterexample.trace.jsonl");
  EXPECT_EQ(run({"replay", trace, "--set", "parameters/delivery_quorum=4"}).status, 1);
  const Finished other = run({"replay", trace, "--set", "max_ticks=77"});
  EXPECT_EQ(other.status, 3);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "recorded with other settings", other.out);
}

TEST_F(Campaigns, AnEmptyListOfPropertiesChecksTheExperimentsAndSaysSo) {
  const Finished done = attack("bracha", {"attack/properties=[]", R"(properties=["agreement"])", "--budget", "10"});
  ASSERT_EQ(done.status, 0);
  EXPECT_EQ(result().at("verdicts").size(), 1U);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "/attack/properties is empty", done.out);
}

TEST_F(Campaigns, ATimeoutAloneIsABudgetAndDecides) {
  EXPECT_EQ(attack("bracha", {"--timeout", kIsSanitized ? "40" : "4", "--threads", "1"}).status, 0);
  EXPECT_GT(metric("runs"), 0);
}

// Without status periods, replicas time no single request.
TEST_F(Campaigns, APbftPrimaryCannotStarveOneClient) {
  Words given{R"(attack={"strategies": ["censor"], "pin": ["all"], "max_steps": 20})",
              R"(parameters={"clients": 2, "operations": 100000, "request_ticks": 10, "retry_ticks": 10})",
              R"(properties=["answers"])", "--budget", "40"};
  given.emplace_back("parameters/status_ticks=10");
  EXPECT_EQ(attack("pbft", given).status, 0);
  given.back() = "parameters/status_ticks=0";
  EXPECT_EQ(attack("pbft", given).status, 1);
}

TEST_F(Campaigns, HostileRunsCheckOnlyWhatTheyName) {
  EXPECT_EQ(attack("ring_election", {R"(attack/hostile={"faulty": 1})", "--budget", "2000"}).status, 0);
  EXPECT_GT(metric("runs_with_craft"), 0);
  const std::string named = R"(attack/hostile={"faulty": 1, "properties": ["agreement"]})";
  EXPECT_EQ(attack("ring_election", {named, "--budget", "20000"}).status, 1);
}

TEST_F(Campaigns, ATimeoutBeforeTheFirstRunEndsSaysSo) {
  const Finished stopped = attack("gossip", {"n=100000", "--timeout", "2"});
  ASSERT_EQ(stopped.status, 3);
  EXPECT_NE(stopped.out.find("before the first run ended"), std::string::npos) << stopped.out;
  EXPECT_EQ(stopped.out.find("never reached"), std::string::npos) << stopped.out;
  const nlohmann::json metrics = result().at("metrics");
  for (const auto& [name, value] : metrics.items()) EXPECT_TRUE(!name.starts_with("runs") || value == 0) << name;
}

TEST_F(Campaigns, ABadValueFromTheCommandLineIsNamedAsSuch) {
  for (const auto& [setting, origin] : {std::pair{"n=many", "(from --set n)"},
                                        {R"(/network={"loss": 2})", "(from --set /network)"},
                                        {"parameters/keys=-1", "(from --set parameters/keys)"}})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, origin, attack("raft", {setting, "runs=1"}).err);
  const Finished refused = attack("bracha", {"t=3", "parameters/value=0"});
  EXPECT_EQ(refused.status, 2);
  EXPECT_PRED_FORMAT2(testing::IsNotSubstring, "--set parameters", refused.err);
}

TEST_F(Campaigns, UnknownNamesAreRefused) {
  for (const auto& [setting, place] :
       {std::pair{R"(attack/pin=["bogus"])", "/attack/pin"},
        {R"(attack/hostile={"faulty": 1, "properties": ["bogus"]})", "/attack/hostile/properties/0"},
        {R"(attack/hostile={})", "/attack/hostile"}}) {
    const Finished refused = attack("raft", {setting});
    EXPECT_EQ(refused.status, 2);
    EXPECT_NE(refused.err.find(place), std::string::npos) << refused.err;
  }
}

}  // namespace
}  // namespace parley::cli
