// Populations over links: every word of a small one comes to the right answer, meetings stay whole in every schedule,
// and they are as many as theory has it.
#include <cmath>
#include <gtest/gtest.h>

#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

using Settings = std::vector<std::string>;

VerbResult met(Verb verb, const Settings& settings) {
  return carry_out(verb, "population_protocol.json", settings)[0];
}

void expect_all_hold(const VerbResult& result, const std::string& what) {
  for (const PropertyVerdict& verdict : result.verdicts)
    EXPECT_EQ(verdict.verdict, Verdict::kHolds) << what << ": " << verdict.property << " " << verdict.note;
}

TEST(PopulationProtocol, EveryWordComesToTheRightAnswer) {
  for (std::uint32_t bits = 0; bits < (1U << 5); ++bits) {
    std::string word;
    for (std::uint32_t id = 0; id < 5; ++id) word += ((bits >> id) & 1) != 0 ? 'b' : 'a';
    for (const char* task : {"majority", "parity", "leader_election"})
      expect_all_hold(met(&ProtocolEntry::simulate,
                          {"n=5", "runs=1", std::string("parameters/task=") + task, "parameters/inputs=" + word}),
                      task + (" " + word));
  }
}

const Settings kFirstLetter = {"parameters/task=language", "parameters/alphabet=abc",
                               R"(parameters/cover=["+ c* b .*", "- c* a .*", "- c*"])"};

TEST(PopulationProtocol, OrderedAgentsRecogniseALanguage) {
  for (const char* word : {"cbca", "ccab", "cccc", "bbaa", "acbb"}) {
    Settings settings = kFirstLetter;
    settings.insert(settings.end(), {"runs=5", std::string("parameters/inputs=") + word});
    expect_all_hold(met(&ProtocolEntry::simulate, settings), word);
  }
}

// Of k leaders two meet with probability k (k - 1) / (n (n - 1)), so that one is left after (n - 1)^2 meetings on
// average.
TEST(PopulationProtocol, ALeaderTakesAsManyMeetingsAsInTheory) {
  const VerbResult result = met(&ProtocolEntry::simulate, {"n=16", "runs=1000", "parameters/task=leader_election",
                                                           "parameters/leisure_ticks=200", "parameters/steady=1"});
  const experiment::Interval& meetings = result.intervals.at("meetings_to_right");
  EXPECT_NEAR(meetings.mean, 15 * 15, 4 * meetings.deviation / std::sqrt(1000));
}

TEST(PopulationProtocol, HoldsInEveryScheduleOfThree) {
  expect_all_hold(met(&ProtocolEntry::explore, {"n=3"}), "leader election");
  expect_all_hold(met(&ProtocolEntry::explore, {"n=3", "explore/parameters/task=parity"}), "parity");
}

TEST(PopulationProtocol, WhoMeetsWhileWaitingLosesAMeeting) {
  const VerbResult result = met(&ProtocolEntry::explore, {"n=3", "explore/parameters/meets_while_waiting=true"});
  EXPECT_EQ(verdict_on(result, "atomicity"), Verdict::kViolated);
}

// One a is enough to turn each b, and each b turns back what it meets: a scheduler that lets all pairs meet for ever,
// and never in the right order, keeps this up.
TEST(PopulationProtocol, AMajorityNeedsMoreThanThatAllPairsMeet) {
  const VerbResult result = met(&ProtocolEntry::explore, {"n=3", "explore/parameters/task=majority"});
  EXPECT_EQ(verdict_on(result, "stabilisation"), Verdict::kViolated);
}

}  // namespace
}  // namespace parley::cli
