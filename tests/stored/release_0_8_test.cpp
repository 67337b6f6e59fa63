// What release 0.8.0 wrote, and what was written against it, keeps working. Nothing in stored/data/0.8.0 may be
// regenerated. Its keys are throwaway ones, and the specification's runs name a folder that does not exist.
#include "tests/stored/stored_release.hpp"

namespace parley::cli {
namespace {

class EighthRelease : public StoredRelease {
 protected:
  void SetUp() override { unpack("0.8.0"); }
};

TEST_F(EighthRelease, RoutedPaymentsReplay) {
  expect_same_run("routed");
}

TEST_F(EighthRelease, ItsPythonStarterRunsAndIsProved) {
  expect_same_run("relay", " --source py/relay.py");
  expect_output(0, "parley verify py/relay.py", "holds (proved)");
}

// herald is the starter in C++ with a quorum of 2t + 1.
TEST_F(EighthRelease, WhatAProofFoundIsStillAViolation) {
  expect_same_run("herald", " --source herald");
  expect_output(1, "parley verify proof/verify-herald.ta --spec agreement", "violated");
}

TEST_F(EighthRelease, ARunOfPlusCalIsExecutedAgain) {
  const std::string replayed = expect_status(1, "cd tla; parley replay out/Tickets-assertions.itf.json");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "step 2", replayed);
  EXPECT_PRED_FORMAT2(testing::IsNotSubstring, "not executed again", replayed);
}

// Process 1 took a lock for good, but a sync error lost that output. Process 2 took the lock later.
TEST_F(EighthRelease, AnOutputThatACrashLostStaysLost) {
  expect_status(0, "cmake -E tar xf held.tar.xz");
  for (const std::string traces : {"held/up.trace.jsonl", "held/node-*.trace.jsonl"})
    expect_output(0, "parley replay --source held/take_turns.py " + traces, "verdict: holds");
}

TEST_F(EighthRelease, StoresKeepTheirValues) {
  expect_twelve_values_in_each_store();
}

}  // namespace
}  // namespace parley::cli
