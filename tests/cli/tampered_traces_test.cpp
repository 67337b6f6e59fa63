// A trace is reported, never trusted: what it says is held against what happens when it is carried out.
#include <gtest/gtest.h>
#include <sstream>
#include <string>

#include "tests/cli/verb_fixture.hpp"

namespace parley::cli {
namespace {

class TamperedTraces : public VerbFixture {
 protected:
  // A counterexample of `verb`, with the first `before` in it exchanged for `after`.
  std::string tampered(const Words& verb, const std::string& name, const std::string& before,
                       const std::string& after) const {
    nlohmann::json document = small_document();
    document["explore"]["values"] = {0, 1};
    document["parameters"].update({{"echo_quorum", 2}, {"delivery_quorum", 2}, {"ready_support", 2}});
    document["properties"] = {"agreement"};
    Words words = verb;
    words.push_back(folder_.write("weak.json", document.dump()).string());
    EXPECT_EQ(run(words).status, 1);
    std::string text = read_text(path("out/" + name));
    const std::size_t at = text.find(before);
    if (at == std::string::npos) {
      ADD_FAILURE() << before << " is not in the trace";
    } else {
      text.replace(at, before.size(), after);
    }
    return folder_.write("tampered.trace.jsonl", text).string();
  }
};

const std::string kExplored = "explore-agreement-counterexample.trace.jsonl";
const std::string kAttacked = "attack-counterexample.trace.jsonl";

TEST_F(TamperedTraces, TextsThatDidNotHappenAreADivergence) {
  for (const auto& [verb, name] : {std::pair{Words{"explore"}, kExplored}, {Words{"attack"}, kAttacked}}) {
    for (const std::string said : {"BroadcastDelivered{value: ", "Ready{value: "}) {
      const Finished replayed = run({"replay", tampered(verb, name, said, said + "7")});
      EXPECT_EQ(replayed.status, 1) << replayed.err;
      EXPECT_NE(replayed.out.find("diverges at step"), std::string::npos) << replayed.out;
      EXPECT_NE(replayed.out.find("check the fix with a new search"), std::string::npos) << replayed.out;
      EXPECT_EQ(replayed.out.find("=> " + said + "7"), std::string::npos) << replayed.out;
      EXPECT_EQ(replayed.out.find("p0 " + said + "7"), std::string::npos) << replayed.out;
    }
    const std::string as_it_was = tampered(verb, name, "Ready", "Ready");
    EXPECT_EQ(run({"replay", as_it_was}).out.find("diverges"), std::string::npos);
  }
}

TEST_F(TamperedTraces, TheFirstDifferenceIsReportedAndEndsTheListing) {
  std::istringstream lines(read_text(tampered({"explore"}, kExplored, "Ready", "Ready")));
  std::vector<nlohmann::json> trace;
  for (std::string line; std::getline(lines, line);) trace.push_back(nlohmann::json::parse(line));
  ASSERT_GT(trace.size(), 3U);
  trace[1]["outputs"] = {"Invented"};
  trace.back()["choices"] = {0};
  std::string text;
  for (const nlohmann::json& line : trace) text += line.dump() + "\n";
  const Finished replayed = run({"replay", folder_.write("twice.trace.jsonl", text).string()});
  EXPECT_NE(replayed.out.find("diverges at step 0: expected nothing, recorded was output"), std::string::npos)
      << replayed.out;
  EXPECT_EQ(replayed.out.find("=> BroadcastDelivered"), std::string::npos) << replayed.out;
}

// One process less that counts, and the violation is gone.
TEST_F(TamperedTraces, WhoIsFaultyIsForTheExperimentToSay) {
  for (const auto& [verb, name] : {std::pair{Words{"explore"}, kExplored}, {Words{"attack"}, kAttacked}}) {
    const Finished replayed = run({"replay", tampered(verb, name, R"("faulty":[)", R"("faulty":[0,)")});
    EXPECT_EQ(replayed.status, 2) << replayed.out;
    EXPECT_NE(replayed.err.find("line 1, /faulty: expected ["), std::string::npos) << replayed.err;
  }
}

}  // namespace
}  // namespace parley::cli
