// Jepsen's histories of logs. tests/cli/foreign/workloads_test.cpp compares the checker with the monitor of a run.
#include <gtest/gtest.h>

#include "checker/history/kafka/history.hpp"
#include "support/error.hpp"

namespace parley::kafka {
namespace {

// The first property that does not hold after these sends and events.
std::string first_problem(const std::string& events,
                          const std::string& sends = "0 :ok :txn [[:send 7 [0 a]] [:send 7 [2 b]] [:send 7 [3 c]]]\n") {
  const std::optional<HistoryFile> file = parse_logs(sends + events, "h");
  if (!file) return "no logs";
  for (const Result& result : check_logs(*file))
    if (result.verdict != Verdict::kHolds) return result.property + (result.verdict == Verdict::kUnknown ? "?" : "");
  return "";
}

std::string polled(const std::string& entries) {
  return "1 :invoke :poll [[:poll]]\n1 :ok :poll [[:poll {7 [" + entries + "]}]]\n";
}

TEST(KafkaHistories, EachAnomalyHasItsProperty) {
  const std::string all = polled("[0 a] [2 b] [3 c]");
  const std::string assign = "1 :ok :assign [7]\n";
  EXPECT_EQ(first_problem(all + assign + all), "");
  EXPECT_EQ(first_problem("1 :ok :subscribe [7]\n" + all + all), "");
  EXPECT_EQ(first_problem(all + all), "log_order");
  EXPECT_EQ(first_problem(polled("[0 a]") + polled("[3 c]")), "log_order");
  EXPECT_EQ(first_problem(polled("[0 a]") + assign + polled("[3 c]")), "delivery");
  EXPECT_EQ(first_problem(polled("[0 a]")), "delivery?");
  EXPECT_EQ(first_problem(polled("[0 b]")), "unique_offsets");
  EXPECT_EQ(first_problem(all + polled("[4 c]")), "unique_offsets");
  EXPECT_EQ(first_problem(all + "2 :invoke :send [[:send 7 d]]\n2 :info :send\n" + polled("[4 d]")), "");
  EXPECT_EQ(first_problem(all + "2 :invoke :send [[:send 7 d]]\n2 :fail :send\n" + polled("[4 d]")), "validity");
  EXPECT_EQ(first_problem(""), "validity?");
  EXPECT_EQ(first_problem("1 :invoke :poll {7 2}\n1 :ok :poll {7 [[2 b] [3 c]]}"), "delivery?");
  EXPECT_EQ(first_problem(all + "2 :invoke :send [[:send 7 [1 d]]]\n" + polled("[4 [1 d]]")), "");
  EXPECT_EQ(first_problem(all + polled("[4 d]") + "2 :invoke :send [[:send 7 d]]"), "validity");
  EXPECT_EQ(first_problem(all + polled("[4 d]") + "2 :ok :send [[:send 7 [4 d]]]"), "");
}

TEST(KafkaHistories, AFailedCommitExcusesNoListing) {
  const std::string all = polled("[0 a] [2 b] [3 c]");
  const std::string asked = all + "2 :invoke :commit_offsets {7 3}\n";
  const std::string failed = "2 :fail :commit_offsets\n";
  const std::string listed = "3 :ok :list_committed_offsets {7 3}\n";
  EXPECT_EQ(first_problem(asked + failed + listed), "committed_offsets");
  EXPECT_EQ(first_problem(asked + listed + failed), "committed_offsets");
  EXPECT_EQ(first_problem(asked + "2 :info :commit_offsets\n" + listed), "");
  EXPECT_EQ(first_problem(all + "2 :ok :commit_offsets {7 3}\n2 :fail :commit_offsets {7 3}\n" + listed), "");
}

TEST(KafkaHistories, TimeOverridesFileOrder) {
  const auto timed = [](int time, const std::string& function, const std::string& asked, const std::string& result) {
    const std::string event =
        "{:process " + std::to_string(time) + " :f " + function + " :time " + std::to_string(time);
    return event + "0 :type :invoke :value " + asked + "}" + event + "5 :type :ok :value " + result + "}";
  };
  const std::string sent = timed(2, ":poll", "{7 0}", "{7 [[0 a]]}") + timed(1, ":send", "[7 a]", "[7 [0 a]]");
  const std::string commit = timed(4, ":commit_offsets", "{7 0}", "{7 0}");
  EXPECT_EQ(first_problem(timed(5, ":list_committed_offsets", "[7]", "{7 1}") + commit, sent), "");
  EXPECT_EQ(first_problem(commit + timed(3, ":list_committed_offsets", "[7]", "{7 1}"), sent), "committed_offsets");
}

TEST(KafkaHistories, OtherOperationsAreRefused) {
  EXPECT_THROW(first_problem(polled("[x a]")), InputError);
  EXPECT_THROW(first_problem("1 :invoke :read nil"), InputError);
  EXPECT_THROW(first_problem("1 :invoke :send [7 d]\n1 :ok :poll {}"), InputError);
  EXPECT_FALSE(parse_logs("1 :invoke :read nil", "h"));
}

}  // namespace
}  // namespace parley::kafka
