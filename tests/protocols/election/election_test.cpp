// Elections on rings, by bullying and without names: every schedule of small instances, seeded runs, campaigns, and
// messages beside the literature.
#include <cmath>
#include <gtest/gtest.h>

#include "protocols/core/problems/leader_election.hpp"
#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

using Settings = std::vector<std::string>;

constexpr auto kExplore = &ProtocolEntry::explore;
constexpr auto kSimulate = &ProtocolEntry::simulate;
constexpr auto kAttack = &ProtocolEntry::attack;

// Where names and bits are drawn, equal ones may come for ever, so an end is not promised.
const std::string kSafety = R"(properties=["one_leader","agreement","election"])";

void expect_all_hold(Verb verb, const std::string& example, const Settings& settings) {
  for (const VerbResult& result : carry_out(verb, example, settings))
    for (const PropertyVerdict& verdict : result.verdicts)
      EXPECT_EQ(verdict.verdict, Verdict::kHolds) << example << " " << verdict.property << " " << verdict.note;
}

void expect_two_leaders(Verb verb, const std::string& example, const Settings& settings) {
  EXPECT_EQ(verdict_on(carry_out(verb, example, settings)[0], "one_leader"), Verdict::kViolated) << example;
}

TEST(LeaderElectionMonitor, AFaultyLeaderIsIgnored) {
  for (const std::uint32_t correct : {2U, 3U}) {
    problems::LeaderElection monitor;
    monitor.correct = ProcessSet::first(correct);
    monitor.known = PerProcess<std::optional<std::uint64_t>>(3);
    for (const std::uint32_t who : {2U, 0U}) monitor.observe(ProcessId{who}, {who, true});
    EXPECT_EQ(monitor.broken().contains(problems::LeaderElection::kOneLeader), correct == 3);
  }
}

TEST(RingElection, HoldsInEveryOrderOfNamesAndMessages) {
  expect_all_hold(kExplore, "ring_election.json",
                  {"n=3", "parameters/names=drawn", "parameters/draws=3",
                   R"(explore/parameters/algorithm={"sweep": ["chang_roberts", "hirschberg_sinclair"]})"});
  expect_all_hold(
      kExplore, "ring_election.json",
      {"n=3", "explore/parameters/algorithm=itai_rodeh", "parameters/draws=2", "parameters/most_phases=2", kSafety});
}

TEST(RingElection, OneLiarIsTooMany) {
  const Settings settings{"attack/faulty=1", "parameters/algorithm=chang_roberts", R"(properties=["termination"])"};
  EXPECT_EQ(verdict_on(carry_out(kAttack, "ring_election.json", settings)[0], "termination"), Verdict::kViolated);
}

std::vector<VerbResult> messages(const std::string& algorithm, const std::string& names) {
  return carry_out(
      kSimulate, "figures/election_messages.json",
      {"parameters/algorithm=" + algorithm, "parameters/names=" + names, R"(n={"sweep": [16, 64]})", "runs=200"});
}

// Beside each, the n messages of the announcement.
TEST(RingElection, SendsAsManyMessagesAsTheLiteratureSays) {
  double n = 16;
  for (const VerbResult& result : messages("chang_roberts", "drawn")) {
    double harmonic = 0;
    for (double k = 1; k <= n; ++k) harmonic += 1 / k;
    const experiment::Interval& sent = result.intervals.at("messages");
    EXPECT_NEAR(sent.mean, n * harmonic + n, 4 * sent.deviation / std::sqrt(200)) << n;
    n *= 4;
  }
  EXPECT_EQ(messages("chang_roberts", "descending")[1].intervals.at("messages").mean, 64 * 65 / 2 + 64);
  EXPECT_LT(messages("hirschberg_sinclair", "drawn")[1].intervals.at("messages").mean, 8 * 64 * (1 + 6) + 64);
  EXPECT_LT(messages("itai_rodeh", "drawn")[1].intervals.at("messages").mean, 2 * 64 * 6 + 64);
}

TEST(Bully, ReplacesLeadersThatCrash) {
  expect_all_hold(kSimulate, "bully.json", {"runs=200"});
  for (const PropertyVerdict& verdict : control_campaign("bully.json", {}).verdicts)
    EXPECT_EQ(verdict.verdict, Verdict::kHolds) << verdict.property << " " << verdict.note;
  expect_all_hold(kExplore, "bully.json", {"n=3", "t=2", "faults={}", R"(properties=["one_leader","election"])"});
}

TEST(Bully, HasTwoLeadersWhereTimeOutsAreWrong) {
  expect_two_leaders(kSimulate, "bully.json", {"runs=200", "parameters/answer_ticks=10"});
  expect_two_leaders(kExplore, "bully.json", {"n=3", "t=2", "faults={}", "explore/timer_firings=2"});
}

TEST(AnonymousElection, HoldsInEverySchedule) {
  const std::string one_phase = "parameters/most_phases=1";
  expect_all_hold(kExplore, "anonymous_election.json", {"n=3", "parameters/word=001", one_phase, kSafety});
  expect_all_hold(kExplore, "anonymous_election.json",
                  {"n=2", "parameters/word=01", "parameters/algorithm=enumeration", "topology/type=complete", kSafety});
  expect_two_leaders(kExplore, "anonymous_election.json",
                     {"n=4", "parameters/word=0101", "parameters/taken_for_n=2", one_phase});
}

// A word that is no repetition, but one of 012 for as long as processes listen that take themselves for three.
TEST(AnonymousElection, ElectsTwoOnARingThatLooksLikeASmallerOne) {
  const Settings ring{"n=16", "parameters/clients=4", "parameters/word=0120120120120123", "runs=100"};
  expect_all_hold(kSimulate, "anonymous_election.json", ring);
  Settings mistaken = ring;
  mistaken.push_back("parameters/taken_for_n=3");
  expect_two_leaders(kSimulate, "anonymous_election.json", mistaken);
}

bool is_primitive(const std::string& word) {
  return (word + word).find(word, 1) == word.size();
}

std::string word_of(std::uint32_t n, std::uint32_t bits) {
  std::string word;
  for (std::uint32_t v = 0; v < n; ++v) word += ((bits >> v) & 1) != 0 ? '1' : '0';
  return word;
}

// In lockstep alike processes stay alike: one leads iff the word of sources is no repetition.
TEST(AnonymousElection, ElectsOnARingIffItsWordIsPrimitive) {
  for (const char* algorithm : {"views", "enumeration"})
    for (std::uint32_t n = 3; n <= 6; ++n)
      for (std::uint32_t bits = 0; bits < (1U << n); ++bits) {
        const std::string word = word_of(n, bits);
        const VerbResult result =
            carry_out(kSimulate, "anonymous_election.json",
                      {"n=" + std::to_string(n), "parameters/word=\"" + word + "\"", "parameters/bits=32", "runs=2",
                       "parameters/most_phases=3", std::string("parameters/algorithm=") + algorithm, "network={}"})[0];
        const Verdict found = verdict_on(result, "one_leader");
        const bool is_leaderless = !is_primitive(word) && found == Verdict::kUnknown;  // then nothing tests it
        EXPECT_TRUE(found == Verdict::kHolds || is_leaderless) << algorithm << " " << word;
        EXPECT_EQ(verdict_on(result, "termination") == Verdict::kHolds, is_primitive(word)) << algorithm << " " << word;
      }
}

}  // namespace
}  // namespace parley::cli
