// What the history formats mean, and what they refuse.
#include "checker/history/files/history_file.hpp"

#include <gtest/gtest.h>

#include "checker/history/files/edn.hpp"
#include "checker/history/kv_check.hpp"
#include "checker/history/objects/objects.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"

namespace parley::history {
namespace {

// The verdict, or the error.
std::string checked(const std::string& text) {
  try {
    const HistoryFile file = parse_history(support::normalize_text(text), "h");
    return std::string(to_string(check_keys(split_by_key(file.operations), {}).verdict));
  } catch (const InputError& error) {
    return error.what();
  }
}

std::string logged(const std::string& call, const std::string& type = ":ok") {
  return "0 :invoke " + call + "\n0 " + type + " " + call + "\n";
}

TEST(HistoryFile, AllFormatsGiveTheSameOperations) {
  const std::string expected =
      R"({"answered":2,"asked":1,"call":"cas","client":7,"done":true,"expected":"","key":"","value":"1"})"
      "\n";
  const std::string invoke = "{:process 7, :type :invoke, :f :cas, :value [nil 1]}";
  const std::string ok = R"({:type :ok :f :cas :value (nil 1N) :process 7 :x [#{\] "}\""} #inst "2020" #_ 1 ##Inf]})";
  const std::string json = R"({"process":7,"f":"cas","value":[null,1],"x":"\"}","type":)";
  const std::vector<std::string> texts{
      "[\n" + json + R"("invoke"}, {"process":"nemesis"},)" + json + "\n\"ok\"}]",
      json + "\"invoke\"}\n" + json + "\"ok\"}\n",
      "\xef\xbb\xbf\r\n" + expected + " \r\n",
      invoke + ok,
      "; comment\n(" + invoke + "{:process :nemesis :type :info :f :kill}" + ok + ")",
      "[#jepsen.history.Op" + invoke + ok + "]",
      "INFO jepsen.util - " + invoke + "\nINFO [worker 7] jepsen.util #jepsen.history.Op" + ok,
      "INFO util - " + invoke + "\nINFO util - {:x {:y \"}\"}, " + ok.substr(1) + "\n :op " + ok + "\nWARN after " + ok,
      "7\t:invoke\t:cas\t[nil 1]\r7\t:ok\t:cas\t[nil 1]",
      ("[10:00] INFO jepsen.util - 7 :invoke :cas [nil 1]\nINFO jepsen.util - :nemesis :info :start \"\n"
       "INFO [worker 2] jepsen.print: 7 :ok :cas [nil 1]\n{:valid? true,\n :type :ok}")};
  for (const std::string& text : texts)
    EXPECT_EQ(to_json_lines(parse_history(support::normalize_text(text), "h").operations), expected) << text;
  EXPECT_EQ(parse_history(texts.back(), "h").other_lines, 2U);
  EXPECT_EQ(parse_history(texts.back(), "h").nemesis_events, 1U);
}

TEST(HistoryFile, FailHasNoEffectAndInfoMayHaveOneLater) {
  EXPECT_EQ(checked(logged(":write 1", ":fail") + logged(":read 1")), "violated");
  EXPECT_EQ(checked(logged(":write 1") + logged(":cas [1 2]", ":fail") + logged(":read 1")), "holds");
  const std::string late = logged(":write 1", ":info") + logged(":read nil") + logged(":read 1");
  EXPECT_EQ(checked(late), "holds");
  EXPECT_EQ(checked(late + logged(":write 2") + logged(":read 1")), "violated");
}

TEST(HistoryFile, ValuesKeepTheirTypes) {
  EXPECT_EQ(checked(logged(":write 1") + logged(":read \"1\"")), "violated");
  EXPECT_EQ(checked(logged(":write 1") + logged(":read nil")), "violated");
  EXPECT_EQ(checked(logged(":write {:a 1 :b 2}") + logged(":read {:b 2, :a 1}")), "holds");
  EXPECT_EQ(EdnReader(R"("\u00e9\ud83d\ude00\n")", "h").read().text, "é😀\n");
  EXPECT_EQ(EdnReader(R"("a\ud83db")", "h").read().text, R"(a\ud83db)");
  const std::string appends = logged(":get \"\"") + logged(":append \"a\"") + logged(":append \"b\"");
  EXPECT_EQ(checked(appends + logged(":get \"ab\"")), "holds");
  EXPECT_EQ(checked(appends + logged(":get \"ba\"")), "violated");
}

TEST(HistoryFile, KeysMayBeInTheValues) {
  const std::string writes = logged(":write [:x 1]") + logged(":cas [:y [nil 2]]");
  EXPECT_EQ(checked(writes + logged(":read [:x 1]")), "holds");
  EXPECT_EQ(checked(writes + logged(":read [:x 2]")), "violated");
}

TEST(HistoryFile, AFailedCasInJsonSawAnotherValue) {
  const std::string failed = R"({"client":0,"key":"k","asked":1,"answered":2,"done":false,"value":"b",)";
  EXPECT_EQ(checked(failed + R"("call":"cas","expected":"a"})"), "holds");
  EXPECT_EQ(checked(failed + R"("call":"cas","expected":""})"), "violated");
  EXPECT_EQ(checked(failed + R"("call":"put"})"), "holds");
  EXPECT_NE(checked(failed + R"("call":"put","holds":""})").find("line 1: /holds"), std::string::npos);
}

TEST(HistoryFile, TimeOverridesFileOrder) {
  const auto timed = [](const std::string& call, int invoked, int returned) {
    return "{:type :invoke " + call + " :time " + std::to_string(invoked) + "}\n{:type :ok " + call + " :time " +
           std::to_string(returned) + "}\n";
  };
  const std::string write = timed(":process 0 :f :write :value 1", 1, 2);
  const std::string read = ":process 1 :f :read :value ";
  EXPECT_EQ(checked(timed(read + "nil", 5, 6) + write), "violated");
  EXPECT_EQ(checked(timed(read + "1", 5, 6) + write), "holds");
  EXPECT_EQ(checked(timed(read + "nil", 2, 6) + write), "holds") << "equal times overlap";
  EXPECT_NE(checked(timed(read + "1", 6, 5)).find("line 2: expected a :time"), std::string::npos);
}

TEST(HistoryFile, TimesMayBeLargeQuotedOrDates) {
  const std::vector<std::vector<std::string>> increasing{
      {"1700000000000000001", "1700000000000000002", "1700000000000000003", "1700000000000000004"},
      {R"("8")", R"("9.5")", R"("10")", R"("11")"},
      {R"("2024-02-01T00:59:59+01:00")", R"("2024-01-31T23:59:59.5Z")", R"("2024-02-01 00:00:00")",
       R"(#inst "2024-01-31T23:00:01-01:00")"}};
  const auto timed = [](const std::vector<std::string>& times, const std::string& call, std::size_t first) {
    return "{:type :invoke " + call + " :time " + times[first] + "}{:type :ok " + call + " :time " + times[first + 1] +
           "}";
  };
  for (const auto& times : increasing)
    for (const std::string value : {"1", "nil"}) {
      EXPECT_EQ(checked(timed(times, ":process 1 :f :read :value " + value, 2) +
                        timed(times, ":process 0 :f :write :value 1", 0)),
                value == "1" ? "holds" : "violated")
          << times[0];
    }
}

TEST(HistoryFile, JsonHasOneTypeOfNumber) {
  const auto call = [](const std::string& function, const std::string& value) {
    const std::string event = R"({"process":0,"f":")" + function + R"(","value":)" + value;
    return event + R"(,"type":"invoke"})" + event + R"(,"type":"ok"})";
  };
  EXPECT_EQ(checked(call("write", "1") + call("read", "1.0")), "holds");
  EXPECT_EQ(checked(call("write", "1") + call("read", "1.25")), "violated");
}

TEST(HistoryFile, AnAddCompletesWithItsOwnElement) {
  EXPECT_TRUE(objects::parse_objects(logged(":add 5"), "h"));
  EXPECT_THROW(objects::parse_objects("0 :invoke :add nil\n0 :ok :add 5", "h"), InputError);
}

TEST(HistoryFile, OtherWorkloadsAreNotTakenForRegisters) {
  for (const std::string& text :
       {logged(":write [[:w 1 1]]") + logged(":read [[:r 1 1] [:r 2 nil]]"), logged(":write 1") + logged(":read #{1}"),
        logged(":read {0 10, 1 90}"), logged(":write {:x 1}") + "0 :invoke :read {:x nil}\n0 :ok :read {:x 1}"})
    EXPECT_NE(checked(text).find("expected a history of registers"), std::string::npos) << text;
}

TEST(HistoryFile, ErrorsNameTheLine) {
  const std::pair<std::string, std::string> cases[] = {
      {"[{\"process\":0},\n1]", "line 2: expected an event"},
      {"[{\"process\":0}", "closing bracket"},
      {"some text", "h: expected operations"},
      {"\n0 :ok :read 1", "line 2: expected an :invoke"},
      {"0 :invoke :read nil\n0 :invoke :read nil", "line 2: expected this process to complete"},
      {"0 :invoke :read nil\n0 :okay :read 1", "line 2: expected the type"},
      {"0 :invoke :read nil\n0 :ok :read", "line 2: expected a value"},
      {"0 :invoke :write 1\n0 :ok :write 2", "line 2: expected the value of the invocation"},
      {"0 :invoke :write 1\n0 :ok :read 1", "line 2: expected the function of the invocation"},
      {logged(":txn []"), "found :txn"},
      {logged(":cas 1"), "line 1: expected [old new]"},
      {logged(":append 1"), "line 1: expected string values"},
      {"{:process 0 :type :invoke :f :write :val 1}", "line 1: expected a :value"},
      {"{:index 2 :process 0 :type :invoke :f :read}\n{:index 1 :process 1 :type :invoke :f :read}",
       "line 2: expected events sorted by :index"},
      {R"({"client":0,"call":"get","key":"k","asked":1,"done":false,"holds":"a"})", "line 1: /answered"},
      {"{:process 0 :process 1}", "line 1: expected :process once"},
      {"[{:process 0 :type :invoke :f :read}\n", "line 2: expected a value"},
      {std::string(1000, '{'), "64 levels"},
      {R"({"client":0,"call":"get","key":"k","asked":1,"holds":"a"})", "line 1: /answered"}};
  for (const auto& [text, error] : cases) EXPECT_NE(checked(text).find(error), std::string::npos) << checked(text);
}

}  // namespace
}  // namespace parley::history
