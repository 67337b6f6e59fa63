// What release 0.5.0 wrote, and what was written against it, keeps working. Nothing in stored/data/0.5.0 may be
// regenerated.
#include "tests/stored/stored_release.hpp"

namespace parley::cli {
namespace {

class FifthRelease : public StoredRelease {
 protected:
  void SetUp() override { expect_status(0, R"(cmake -E tar xf "$SOURCE"/tests/stored/data/0.5.0/stored.tar.xz)"); }
};

TEST_F(FifthRelease, TracesReplay) {
  for (const char* name : {"bracha-attack", "bracha-stall", "bracha-explore"}) expect_same_run(name);
}

TEST_F(FifthRelease, ItsStarterCompilesUnchangedAndKeepsItsFinding) {
  expect_same_run("herald-attack", " --source herald");
  expect_status(0, "parley test herald --source herald");
}

TEST_F(FifthRelease, FindingsOfAProgramRecur) {
  expect_same_run("ids-traced", " --bin programs/ids.py");
  expect_output(1, "parley replay traces/ids-real.trace.jsonl --bin programs/ids.py --reruns 1", "in 1 of 1 reruns");
}

TEST_F(FifthRelease, AProofOfProgressStands) {
  expect_status(0, "parley verify models/ticket.pyv");
}

TEST_F(FifthRelease, ASearchResumes) {
  expect_status(3,
                "parley explore search.json --checkpoint search.checkpoint --adopt-checkpoint --max-states 100000 "
                "--json result.json");
  EXPECT_EQ(json_in("result.json").at("metrics").at("resumed_at"), 42053);
}

}  // namespace
}  // namespace parley::cli
