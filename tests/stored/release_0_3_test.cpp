// What release 0.3.0 wrote, and what was written against it, keeps working. Nothing in stored/data/0.3.0 may be
// regenerated. The keys in stored.tar.xz are throwaway ones.
#include "deploy/fleet/stored_result.hpp"
#include "tests/stored/stored_release.hpp"

namespace parley::cli {
namespace {

class ThirdRelease : public StoredRelease {
 protected:
  void SetUp() override { unpack("0.3.0"); }

  // Runs the nodes until each has made that output.
  void expect_outputs(const std::string& name, const std::string& output, const std::string& options = "") const {
    use_free_ports("clusters/" + name + "/cluster.json");
    expect_status(0, "here=clusters/" + name + " output=" + output + " options='" + options + R"('
        trap 'kill $(jobs -p); wait' EXIT
        ids=$(ls $here/keys | cut -d . -f 1 | head -n 3)
        for id in $ids; do
          parley node --cluster $here/cluster.json --id $id --out $here --seconds 90 $options >$id.log &
        done
        for id in $ids; do until grep -qs $output $id.log; do sleep 0.05; test $SECONDS -lt 60; done; done)");
  }
};

// All but Tendermint have a snapshot in page files between the two short values.
TEST_F(ThirdRelease, StoresKeepTheirValues) {
  for (const std::string protocol : {"raft", "pbft", "hotstuff", "tendermint", "bullshark"}) {
    const std::string output =
        with_store(protocol, R"(printf 'GET before\nGET after\nGET long7\n' >&3; head -n 3 <&3)");
    EXPECT_NE(output.find("VALUE snapshot\nVALUE log\nVALUE " + std::string(500'000, '7') + "\n"), std::string::npos)
        << protocol << output.substr(0, 500);
  }
}

TEST_F(ThirdRelease, RaftKeepsItsMembersAndAdmitsAnEmptyServer) {
  expect_status(0, "rm -r stores/raft/data-3");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "none\nvoter\nvoter\nvoter\n", with_store("raft", R"(
      until ls data-3/pages-*; do sleep 0.1; test $SECONDS -lt 90; done
      parley member list --cluster cluster.json --id 6 | cut -d ' ' -f 3)"));
}

TEST_F(ThirdRelease, CoinKeysStillToss) {
  expect_outputs("common_subset", "Subset");
}

TEST_F(ThirdRelease, TracesReplay) {
  for (const char* name : {"common_subset-simulate", "common_subset-up", "lightning-simulate", "lightning-up",
                           "raft-founding", "tendermint-simulate", "tendermint-up", "two_phase_commit-simulate"})
    expect_same_run(name);
}

// In that step, a validator acknowledged a vertex whose parents it lacked.
TEST_F(ThirdRelease, ReplaySaysWhereTheCorrectedBullsharkDeparts) {
  const std::string output = expect_status(1, "parley replay traces/bullshark-simulate.trace.jsonl");
  for (const char* text : {"diverges at step 34", "all 489 steps are shown as recorded, with no violation"})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, text, output);
}

TEST_F(ThirdRelease, CounterexamplesAndTheirScenariosStillViolate) {
  for (const char* name : {"bracha-attack", "bracha-explore", "lightning-timed", "raft-stall", "raft-timed-stall",
                           "tendermint-fork", "tendermint-twins"})
    expect_same_run(name);
}

// A server that had lost its folder founded a second cluster.
TEST_F(ThirdRelease, ReplaySaysWhereTheCorrectedFoundingDeparts) {
  expect_output(1, "parley replay traces/raft-lost-folder.trace.jsonl",
                "steps are shown as recorded, with a violation");
  expect_status(0, "parley test scenarios/raft-lost-folder.scenario");
}

// The notaries' logs hold signatures of templates, nested types and namesakes, which they send again.
TEST_F(ThirdRelease, ProtocolsCompileUnchangedAndKeepTheirFindingsAndSignatures) {
  expect_same_run("lease-drift", " --source lease");
  for (const char* name : {"notary-cut-attack", "notary-cut-explore"}) expect_same_run(name, " --source notary");
  expect_outputs("notary", "Accepted", "--source notary");
  expect_status(0, "parley up notary/experiment.json --source notary");
}

TEST_F(ThirdRelease, ASearchResumes) {
  expect_status(3, "parley explore search.json --checkpoint search.checkpoint --adopt-checkpoint --json result.json");
  const nlohmann::json metrics = json_in("result.json").at("metrics");
  EXPECT_GT(metrics.at("resumed_at"), 0);
  EXPECT_EQ(metrics.at("states"), 20056);
  EXPECT_EQ(metrics.at("transitions"), 64284);
}

TEST_F(ThirdRelease, ExportsStayTheSame) {
  expect_status(0, R"(
      parley export traces/lightning-simulate.trace.jsonl
      parley export traces/two_phase_commit-simulate.trace.jsonl
      parley export traces/two_phase_commit-simulate.trace.jsonl --format itf
      for file in $(ls exports); do cmp exports/$file out/$file; done)");
}

TEST_F(ThirdRelease, AMappingAndAHistoryAreRead) {
  // The trace takes only one of the mapped actions.
  expect_output(3, "parley test commit.itf.json --mapping commit.mapping", "the code follows 1 of 1 traces");
  expect_output(0, "parley check load.history.jsonl", "holds");
}

// A sweep resumes only with the build that began it, so no command would look these up.
TEST_F(ThirdRelease, TheRunsOfASweepsJournalAreRead) {
  int runs = 0;
  for (const auto& file : std::filesystem::directory_iterator(folder_.path() / "journal")) {
    const VerbResult run = deploy::hosts::unpack_result(json_in(file.path()));
    EXPECT_EQ(run.verdicts.at(0).verdict, Verdict::kHolds);
    EXPECT_GT(run.metrics.at("operations"), 0);
    ++runs;
  }
  EXPECT_EQ(runs, 3);
}

}  // namespace
}  // namespace parley::cli
