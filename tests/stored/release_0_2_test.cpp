// What release 0.2.0 wrote keeps working. Everything in stored/data/0.2.0 comes from that release and must never be
// regenerated. The keys in stored.tar.xz are throwaway ones.
#include "tests/stored/stored_release.hpp"

namespace parley::cli {
namespace {

class SecondRelease : public StoredRelease {
 protected:
  void SetUp() override { unpack("0.2.0"); }
};

// Each has session fences, and a snapshot in page files between the two short values.
TEST_F(SecondRelease, StoresKeepTheirValues) {
  for (const std::string protocol : {"raft", "pbft", "hotstuff"}) {
    const std::string output =
        with_store(protocol, R"(printf 'GET before\nGET after\nGET long7\n' >&3; head -n 3 <&3)");
    EXPECT_NE(output.find("VALUE snapshot\nVALUE log\nVALUE " + std::string(500'000, '7') + "\n"), std::string::npos)
        << protocol << output.substr(0, 500);
  }
}

TEST_F(SecondRelease, RaftKeepsItsMembers) {
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "none\nvoter\nvoter\nvoter\n",
                      with_store("raft", "parley member list --cluster cluster.json --id 6 | cut -d ' ' -f 3"));
}

TEST_F(SecondRelease, TracesKeepAllStepsAndTheirVerdict) {
  std::ifstream statuses(folder_.path() / "statuses.txt");
  int traces = 0;
  for (std::string status, file; statuses >> status >> file; ++traces) {
    expect_status(std::stoi(status), "parley replay --quiet --json result.json " + file);
    const std::string text = read_text(folder_.path() / file);
    const std::string violation = nlohmann::json::parse(text.substr(0, text.find('\n'))).value("violation", "");
    const nlohmann::json result = json_in("result.json");
    EXPECT_EQ(result.at("metrics").at("steps"), std::ranges::count(text, '\n') - 1) << file;
    const auto confirms = [&](const nlohmann::json& verdict) {
      return verdict.at("property") == violation && verdict.at("verdict") == "violated";
    };
    EXPECT_EQ(std::ranges::any_of(result.at("verdicts"), confirms), !violation.empty()) << file;
  }
  EXPECT_GT(traces, 8);
}

TEST_F(SecondRelease, ASearchResumes) {
  expect_status(0,
                "parley explore search.json --checkpoint search.checkpoint --adopt-checkpoint --json result.json ||"
                " test $? = 3");  // liveness is undecided within one term
  const nlohmann::json metrics = json_in("result.json").at("metrics");
  EXPECT_GT(metrics.at("resumed_at"), 0);
  EXPECT_EQ(metrics.at("states"), 295815);
  EXPECT_EQ(metrics.at("transitions"), 1244340);
}

TEST_F(SecondRelease, ASearchWithCrashesResumesUnderItsFaultModel) {
  expect_status(0, "cmake -E tar xf crashes.tar.xz");
  expect_output(3, "parley explore crashes.json --checkpoint crashes.checkpoint --adopt-checkpoint --json result.json",
                "no crashes inside a step");
  const nlohmann::json metrics = json_in("result.json").at("metrics");
  EXPECT_GT(metrics.at("resumed_at"), 0);
  EXPECT_EQ(metrics.at("states"), 19348);
}

// That release had no CheckQuorum, and a stall is evidence only under the timers that it was recorded with.
TEST_F(SecondRelease, ReplaySaysWhereACorrectedHandlerDeparts) {
  const std::string output = expect_status(1, "parley replay traces/raft-stall-*");
  for (const char* text : {"diverges at step 14", "QuorumDue", "steps are shown as recorded, with a violation of"})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, text, output);
}

TEST_F(SecondRelease, HistoriesAreChecked) {
  expect_output(0, "parley check raft.history.jsonl pbft.history.jsonl hotstuff.history.jsonl", "holds");
}

}  // namespace
}  // namespace parley::cli
