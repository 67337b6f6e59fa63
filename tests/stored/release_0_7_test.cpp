// What release 0.7.0 wrote, and what was written against it, keeps working. Nothing in stored/data/0.7.0 may be
// regenerated. Its keys are throwaway ones, and the specification's run names a folder that does not exist.
#include "tests/stored/stored_release.hpp"

namespace parley::cli {
namespace {

class SeventhRelease : public StoredRelease {
 protected:
  void SetUp() override { unpack("0.7.0"); }
};

TEST_F(SeventhRelease, PaymentsReplay) {
  expect_same_run("payments");
}

// These traces come from the protocol folders of that release, compiled with --source. Both protocols have since got a
// message for offered requests, which must not change what the seeds of `craft` stand for.
TEST_F(SeventhRelease, ProtocolsThatGotAMessageReplay) {
  expect_status(0, R"(
      cmake -E tar xf "$SOURCE"/tests/stored/data/0.7.0-handlers/traces.tar.xz
      for trace in {hashed_bracha,htlc_network}-{craft,up}.trace.jsonl; do
        parley replay --quiet $trace || exit
      done)");
  expect_status(1, "parley replay --quiet --json result.json finding.trace.jsonl");
  EXPECT_TRUE(has_violated("no_honest_loss"));
  EXPECT_FALSE(has_violated("replay"));
}

TEST_F(SeventhRelease, ItsStartersRunUnchanged) {
  expect_same_run("relay", " --source py/relay.py");
  expect_status(0, "parley test crier --source crier");
}

TEST_F(SeventhRelease, ARunOfASpecificationIsExecutedAgainAndReported) {
  const std::string replayed = expect_status(1, "cd tla; parley replay out/Vote-Agreement.itf.json");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "step 4: Choose", replayed);
  EXPECT_PRED_FORMAT2(testing::IsNotSubstring, "not executed again", replayed);
  expect_output(0, "parley report tla/out", "finding: Vote-Agreement");
}

TEST_F(SeventhRelease, StoresKeepTheirValues) {
  expect_twelve_values_in_each_store();
}

}  // namespace
}  // namespace parley::cli
