// What the verbs print and write for a counterexample.
#include <regex>

#include <nlohmann/json.hpp>

#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class Explaining : public ScriptFixture {
 protected:
  static void expect_all(const std::string& output, const std::vector<std::string>& texts) {
    for (const std::string& text : texts) EXPECT_PRED_FORMAT2(testing::IsSubstring, text, output);
  }
  std::string replay_released(const std::string& name) const {
    return expect_status(1,
                         "cmake -E tar xf \"$SOURCE\"/tests/stored/data/0.1.0/stored.tar.xz traces\n"
                         "parley replay traces/" +
                             name + ".trace.jsonl");
  }
};

const std::string kWeakBracha =
    " \"$SOURCE\"/examples/bracha.json --set parameters/delivery_quorum=1 --set 'properties=[\"agreement\"]'";

TEST_F(Explaining, EveryEngineLeadsWithTheConflictAndACommandThatReplaysIt) {
  const std::string arguments = kWeakBracha + " --set parameters/echo_quorum=2 --out \"it's here\" --json r";
  const std::string delivery = R"(outputs BroadcastDelivered\{value: (\d+)\})";
  const std::regex conflict(delivery + "\n.*" + delivery);
  for (const char* verb : {"parley explore", "parley attack --budget 5000", "parley simulate"}) {
    const std::string output = expect_status(1, verb + arguments + " 2>progress");
    EXPECT_TRUE(output.starts_with("Property agreement is violated. It requires that no two correct")) << output;
    std::smatch values;
    ASSERT_TRUE(std::regex_search(output, values, conflict)) << output;
    EXPECT_NE(values.str(1), values.str(2));
    expect_all(output, {"delivery_quorum=1", "\nagreement                violated", "\npage: it's here/"});
    const nlohmann::json explanation = nlohmann::json::parse(read_text(folder_.path() / "r")).at("explanations").at(0);
    EXPECT_EQ(explanation.at("key_steps").size(), 2U);
    expect_all(expect_status(1, explanation.at("replay")), {"Property agreement", "~  delivered: none -> "});
  }
}

TEST_F(Explaining, AReleasedTraceShowsWhatWasAltered) {
  expect_all(replay_released("bracha-attack-counterexample"),
             {"step 8    p1 sends p3 an altered Ready (honest -> sent)\n                value: 1 -> 0", "sent: 1"});
}

TEST_F(Explaining, AReleasedTraceShowsWhatOnlyAFaultyProcessApplied) {
  expect_all(replay_released("pbft-attack-counterexample"),
             {"step 7    p2 outputs Responded{", "faulty p0 outputs it: Applied{index: 1,", "more than t"});
}

TEST_F(Explaining, ALongStallIsAPrefixAndACycle) {
  const std::string output = expect_status(1, R"(parley attack "$SOURCE"/examples/pbft.json --budget 200 --json r \
      --set attack/faulty=2 --set 'attack/strategies=["mute"]' --set 'properties=["answers"]')");
  expect_all(output, {"waits for the answer to Invoked{", "timer RetryDue fires, sends ClientRequest", "withholds"});
  const nlohmann::json result = nlohmann::json::parse(read_text(folder_.path() / "r"));
  const int listed = result.at("explanations").at(0).at("cycle").at("until");
  EXPECT_EQ(listed, result.at("metrics").at("shrunk_events").get<int>());
  EXPECT_LT(3 * listed, result.at("metrics").at("recorded_events").get<int>());
}

TEST_F(Explaining, ACrashedProcessNeitherWithholdsNorActs) {
  const std::string output = expect_status(1, R"(parley attack "$SOURCE"/examples/pbft.json --budget 200 \
      --set attack/faulty=2 --set 'attack/strategies=["crash"]' --set 'properties=["answers"]')");
  std::smatch crashed;
  ASSERT_TRUE(std::regex_search(output, crashed, std::regex(R"((p\d) crashes\n)"))) << output;
  expect_all(output, {"repeat these kinds of steps"});
  EXPECT_FALSE(std::regex_search(output, std::regex("withholds|" + crashed.str(1) + "[p\\d, ]*: receives"))) << output;
}

TEST_F(Explaining, ATerminalGetsASummary) {
  const std::string attack = "parley attack $SOURCE/examples/bracha.json --budget 50";
  expect_output(0, attack, "\nagreement                holds");
  const std::string summary = expect_status(0, "script -qec \"" + attack + "\" /dev/null </dev/null");
  expect_all(summary, {"holds     agreement, integrity,", "runs 50,"});
  EXPECT_EQ(summary.find("delivered_Echo"), std::string::npos);
}

TEST_F(Explaining, APageGoesWithItsCounterexample) {
  expect_status(1, "parley explore" + kWeakBracha);
  expect_status(0,
                "test -s out/explore-agreement-counterexample.html\n"
                "parley explore \"$SOURCE\"/examples/bracha.json --set 'explore/values=[1]'\n"
                "test ! -e out/explore-agreement-counterexample.html");
}

TEST_F(Explaining, ADivergingTraceProvesNothing) {
  expect_status(1, "parley explore" + kWeakBracha);
  const std::string output = expect_status(
      1,
      "sed 's/Delivered{value: /&7/' out/explore-agreement-counterexample.trace.jsonl >t.jsonl; parley replay t.jsonl");
  expect_all(output, {"diverges"});
  EXPECT_EQ(output.find("Property"), std::string::npos);
}

// The edited files stand for code that set no timer, or a shorter one, before it was fixed.
TEST_F(Explaining, AStallIsNoEvidenceAgainstCodeWithOtherTimers) {
  expect_status(1, R"(parley attack "$SOURCE"/examples/raft.json --budget 200 --set attack/faulty=2 \
      --set 'attack/strategies=["mute"]' --set 'properties=["answers"]')");
  const std::string trace = " out/attack-counterexample.trace.jsonl";
  const std::string genuine = expect_status(1, "parley replay" + trace);
  expect_all(genuine, {"Property answers is violated"});
  EXPECT_EQ(genuine.find("diverges"), std::string::npos) << genuine;
  for (const char* edit : {R"(sed 's/,"timers":\[[^]]*\]//')", R"(sed 's/0 ticks"/ ticks"/')"}) {
    const std::string output = expect_status(1, edit + trace + " >t.jsonl; parley replay t.jsonl");
    expect_all(output, {"diverges at step", R"(expected "set )", "\nanswers                  unknown"});
    EXPECT_EQ(output.find("Property"), std::string::npos);
  }
}

TEST_F(Explaining, ReportViewsATraceOfAnUnknownProtocol) {
  folder_.write("x.trace.jsonl", R"({"parley_trace":1,"protocol":"other","engine":"attack","violation":"fresh"}
{"kind":"start","process":0,"outputs":["Read{value: 3}"]}
)");
  expect_all(expect_status(0, "parley report . && test -s x.html && cat index.html"),
             {"href=\"./x.html\"", "p0 outputs Read{value: 3}", "recorded texts alone"});
}

}  // namespace
}  // namespace parley::cli
