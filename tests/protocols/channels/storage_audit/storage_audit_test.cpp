// Audited storage over links: every schedule of a small instance with a cheater or a liar, cheats that must fail, and
// what makes them succeed.
#include <gtest/gtest.h>

#include "experiment/evidence.hpp"
#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

using Settings = std::vector<std::string>;

VerbResult audited(Verb verb, const Settings& settings) {
  return carry_out(verb, "storage_audit.json", settings)[0];
}

void expect_all_hold(const VerbResult& result) {
  for (const PropertyVerdict& verdict : result.verdicts)
    EXPECT_EQ(verdict.verdict, Verdict::kHolds) << verdict.property << " " << verdict.note;
}

Verdict soundness(Verb verb, const Settings& settings) {
  return verdict_on(audited(verb, settings), "soundness");
}

std::string cheat(const std::string& name) {
  return "parameters/cheat=" + name;
}

TEST(StorageAudit, NoCheatPassesInAnySchedule) {
  for (const char* name : {"keep_prefix", "replay_answer", "relay_answer"})
    expect_all_hold(audited(&ProtocolEntry::explore, {cheat(name)}));
}

// Each by the rule that stops it, left out.
TEST(StorageAudit, ACheatPassesWhereItsRuleIsLeftOut) {
  for (const Settings& settings : {Settings{cheat("keep_prefix"), "parameters/proof=prefix_32"},
                                   {cheat("replay_answer"), "parameters/fresh_nonces=false"},
                                   {cheat("relay_answer"), "parameters/checks_signer=false"}}) {
    EXPECT_EQ(soundness(&ProtocolEntry::explore, settings), Verdict::kViolated) << settings[0];
    EXPECT_EQ(soundness(&ProtocolEntry::simulate, settings), Verdict::kViolated) << settings[0];
  }
}

// A limit of the paper's design: the proof shows that the store can get the chunk, not that it keeps it.
TEST(StorageAudit, WhoFetchesTheChunkForItsAnswerPasses) {
  EXPECT_EQ(soundness(&ProtocolEntry::simulate, {cheat("fetch_chunk")}), Verdict::kViolated);
}

// It sends any proof, its own or another's, and accuses others with them.
TEST(StorageAudit, ALiarConvictsNobodyInAnySchedule) {
  for (const char* process : {"1", "3"}) {
    const VerbResult result =
        audited(&ProtocolEntry::explore,
                {"parameters/cheaters=0", "explore/parameters/challenges=1",
                 std::string(R"(faults={"byzantine":[{"process":)") + process + R"(,"strategies":[]}]})"});
    // With a Byzantine owner no audit ends. A property is set aside only if the whole search left it unbroken.
    const bool owner_lies = std::string(process) == "3";
    for (const char* property : {"integrity", "containment", "soundness", "accuracy"})
      EXPECT_TRUE(owner_lies ? experiment::is_set_aside(result, property)
                             : verdict_on(result, property) == Verdict::kHolds)
          << property << " with liar " << process;
  }
}

TEST(StorageAudit, AHoarderIsConvictedAndTheFileRead) {
  const VerbResult whole = audited(&ProtocolEntry::simulate, {"runs=20"});
  expect_all_hold(whole);
  EXPECT_EQ(whole.intervals.at("convicted").mean, 1);
  EXPECT_EQ(whole.intervals.at("undetected").mean, 0);
}

// The reader tries its secret on every chunk of the file.
TEST(StorageAudit, AGrantOpensItsChunksAlone) {
  for (const char* index : {"parameters/grant_index=0", "parameters/grant_index=1", "parameters/grant_index=2"})
    expect_all_hold(
        audited(&ProtocolEntry::simulate, {"runs=5", "parameters/chunks=11", "parameters/grant_level=2", index}));
  const VerbResult leaking = audited(&ProtocolEntry::simulate, {"runs=5", "parameters/flaw=parent_leaked"});
  EXPECT_EQ(verdict_on(leaking, "containment"), Verdict::kViolated);
}

TEST(StorageAudit, OneCheaterOrLiarTooManyLosesTheFile) {
  EXPECT_EQ(verdict_on(audited(&ProtocolEntry::explore, {"parameters/cheaters=2"}), "availability"),
            Verdict::kViolated);
  expect_all_hold(control_campaign("storage_audit.json", {"parameters/cheaters=0", "attack/faulty=1"}));
  EXPECT_EQ(verdict_on(audited(&ProtocolEntry::attack, {"attack/faulty=1"}), "availability"), Verdict::kViolated);
}

}  // namespace
}  // namespace parley::cli
