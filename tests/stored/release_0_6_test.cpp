// What release 0.6.0 wrote, and what was written against it, keeps working. Nothing in stored/data/0.6.0 may be
// regenerated. Its keys are throwaway ones.
#include "tests/stored/stored_release.hpp"

namespace parley::cli {
namespace {

class SixthRelease : public StoredRelease {
 protected:
  void SetUp() override { unpack("0.6.0"); }
};

TEST_F(SixthRelease, AMissedBoundReplays) {
  expect_same_run("late");
}

TEST_F(SixthRelease, ItsStartersRunUnchanged) {
  expect_same_run("relay", " --source py/relay.py");
  expect_status(0, "parley test crier --source crier");
}

// Only the program that began a campaign resumes it.
TEST_F(SixthRelease, ACampaignsJournalOpensAndItsFindingsAreKept) {
  expect_output(2, "parley attack bracha.json --out campaign --resume", "cannot resume the campaign on");
  expect_status(0, "parley attack bracha.json --out campaign --budget 200");
  expect_status(1, "parley replay campaign/earlier/*/attack-1-*.trace.jsonl");
}

TEST_F(SixthRelease, StoresKeepTheirValues) {
  expect_twelve_values_in_each_store();
}

}  // namespace
}  // namespace parley::cli
