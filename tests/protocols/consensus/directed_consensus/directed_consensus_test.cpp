// Consensus over directed links: every lie of one liar among three, campaigns
// on graphs that satisfy a condition, and on one that does not.
#include <gtest/gtest.h>

#include "support/error.hpp"
#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

using Settings = std::vector<std::string>;

constexpr auto kExplore = &ProtocolEntry::explore;
constexpr auto kSimulate = &ProtocolEntry::simulate;

const std::string kComplete = R"(topology={"type": "complete"})";

VerbResult consensus(Verb verb, const Settings& settings) {
  return carry_out(verb, "directed_consensus.json", settings)[0];
}

void expect_safe(const VerbResult& result) {
  for (const char* property : {"agreement", "validity", "decision"})
    EXPECT_EQ(verdict_on(result, property), Verdict::kHolds) << property;
}

// Among three with links both ways two rounds of chains and one of sets are
// enough.
TEST(DirectedConsensus, StandsEveryLieOfOneOfThree) {
  for (const char* inputs : {R"(parameters/inputs="000")", R"(parameters/inputs="110")"})
    expect_safe(
        consensus(kExplore, {"n=3", kComplete, inputs, R"(faults={"byzantine": [{"process": 2, "strategies": []}]})",
                             "explore/parameters/chain_rounds=2", "explore/parameters/report_rounds=1"}));
}

TEST(DirectedConsensus, NothingIsFoundWhereTheConditionHolds) {
  expect_safe(consensus(kSimulate, {"runs=200"}));
  expect_safe(control_campaign("directed_consensus.json", {"runs=500"}));
  const Settings approximate{"runs=200", kComplete, "parameters/algorithm=approximate"};
  expect_safe(consensus(kSimulate, approximate));
  Settings long_runs = approximate;
  long_runs.emplace_back("attack/max_steps=200");
  expect_safe(control_campaign("directed_consensus.json", long_runs));
}

// One way round, each hears the others through one process alone, which may be the liar.
TEST(DirectedConsensus, ARingIsRefusedAndBroken) {
  Settings ring{"n=3",
                R"(topology={"type": "list", "directed": true, "links": [[0, 1], [1, 2], [2, 0]]})",
                R"(faults={"byzantine": [{"process": 2, "strategies": []}]})",
                R"(parameters/inputs="011")",
                "explore/parameters/chain_rounds=0",
                "explore/parameters/report_rounds=0"};
  EXPECT_THROW(consensus(kExplore, ring), InputError);
  ring.emplace_back("beyond_resilience=true");
  EXPECT_EQ(verdict_on(consensus(kExplore, ring), "agreement"), Verdict::kViolated);
}

// Nobody has to be taken away where two processes hear nothing of each other to begin with.
TEST(DirectedConsensus, TheRefusalSaysWhatTheTopologyLacks) {
  const Settings chain{"n=3", R"(topology={"type": "list", "directed": true, "links": [[0, 1], [1, 2]]})", "faults={}",
                       R"(parameters/inputs="011")"};
  try {
    consensus(kSimulate, chain);
    FAIL() << "accepted";
  } catch (const InputError& error) {
    EXPECT_EQ(error.place(), "/t");
    EXPECT_NE(error.expectation().find("AUTH-SYNC fails, even with no process removed"), std::string::npos)
        << error.expectation();
  }
}

TEST(DirectedConsensus, OneRoundOfChainsIsTooFew) {
  EXPECT_EQ(verdict_on(consensus(kExplore, {"explore/parameters/chain_rounds=1"}), "agreement"), Verdict::kViolated);
}

}  // namespace
}  // namespace parley::cli
