#include "experiment/traces/value_table.hpp"

#include <gtest/gtest.h>
#include <map>
#include <rapidcheck.h>

#include "experiment/traces/typed_values.hpp"
#include "protocols/core/print.hpp"

namespace parley::explain {
namespace {

using Lines = std::vector<std::string>;

Lines compared(std::string_view before, std::string_view after) {
  traces::ValueTable values;
  const traces::ValueId first = values.add_state(before);
  Lines lines;
  for (const traces::Difference& difference : values.compare(first, values.add_state(after), 80))
    lines.push_back(traces::to_line(difference));
  return lines;
}

TEST(ValueTable, NamesTheInnermostDifferences) {
  EXPECT_EQ(
      compared("S{term: 1, votes: {p0}, last: Id{words: #aa}}", "S{term: 2, votes: {p0, p1}, last: Id{words: #bb}}"),
      (Lines{"term: 1 -> 2", "votes: {p0} -> {p0, p1}", "last: #aa -> #bb"}));
  EXPECT_EQ(compared("S{log: [Entry{term: 1, x: 0}, Entry{term: 2, x: 0}]}",
                     "S{log: [Entry{term: 2, x: 0}, Entry{term: 3, x: 0}, Entry{term: 3, x: 0}]}"),
            (Lines{"log[0]: removed Entry{term: 1, x: 0}", "log[1]: added Entry{term: 3, x: 0}",
                   "log[2]: added Entry{term: 3, x: 0}"}));
  EXPECT_EQ(compared("[Entry{term: 1, x: 0}]", "[Entry{term: 2, x: 0}, Entry{term: 3, x: 0}]"),
            (Lines{"[0].term: 1 -> 2", "[1]: added Entry{term: 3, x: 0}"}));
  EXPECT_EQ(compared("M{v: V{n: 1, m: 1} signed by p1}", "M{v: V{n: 1, m: 1} signed by p2}"),
            Lines{"signed by p1 -> signed by p2"});
  EXPECT_EQ(compared("S{a: \"x, }\", b: 1}", "S{a: \"x, }\", b: 2}"), Lines{"b: 1 -> 2"});
}

struct Ledger {
  std::map<std::string, std::string> notes;
  std::pair<std::uint32_t, std::uint32_t> range;
  std::optional<ProcessSet> voters;
};

Lines compared_by_type(const Ledger& before, const Ledger& after) {
  traces::TypedValues typed;
  for (const Ledger* ledger : {&before, &after}) typed.add(reflect::const_ref(*ledger));
  const std::string first = to_text(before);
  const std::string second = to_text(after);
  traces::ValueTable values(&typed);
  const traces::ValueId old = values.add(first);
  Lines lines;
  for (const traces::Difference& difference : values.compare(old, values.add(second), 80))
    lines.push_back(traces::to_line(difference));
  return lines;
}

TEST(ValueTable, TypesGiveTheStructureThatTextHides) {
  for (const std::string note : {R"(5" disk)", R"(x", "b": "y)", R"(C:\)", R"("}, range: [)"})
    EXPECT_EQ(compared_by_type({{{"a", "old"}}, {1, 2}, {}}, {{{"a", note}}, {1, 3}, ProcessSet()}),
              (Lines{R"(notes.a: "old" -> )" + to_text(note), "range: [1, 2] -> [1, 3]", "voters: none -> {}"}));
}

TEST(ValueTable, IgnoresTheFaultWrapper) {
  EXPECT_EQ(compared("MixedState{honest: S{a: 1}, byzantine: [1]}", "MixedState{honest: S{a: 2}, byzantine: [2]}"),
            Lines{"a: 1 -> 2"});
}

TEST(ValueTable, ReadsJson) {
  const std::string message = R"({"body":{"type":"read_ok","value":"a\"}"}})";
  EXPECT_EQ(traces::kind_of(message), "read_ok");
  EXPECT_EQ(compared(message, R"({"body":{"type":"read_ok","value":7}})"), Lines{R"(body.value: "a\"}" -> 7)"});
}

TEST(ValueTable, FoldsTheDeepestPartsFirst) {
  const std::string text = "Vote{term: 3, id: Id{words: #aa}, block: Block{view: 1, parents: [1000, 2000, 3000]}}";
  EXPECT_EQ(traces::brief(text, 80), "Vote{term: 3, id: #aa, block: {view: 1, parents: [1000, 2000, 3000]}}");
  EXPECT_EQ(traces::brief(text, 60), "Vote{term: 3, id: #aa, block: {view: 1, parents: […]}}");
  EXPECT_EQ(traces::brief(text, 40), "Vote{term: 3, id: #aa, block: {…}}");
}

TEST(ValueTable, SurvivesDeepNesting) {
  const auto nested = [](const char* inside) { return std::string(100'000, '[') + inside + std::string(100'000, ']'); };
  EXPECT_EQ(compared(nested("1"), nested("2")).size(), 1U);
}

TEST(ValueTable, ThePrintedChangesTurnOneMapIntoTheOther) {
  using Map = std::map<std::uint8_t, std::uint32_t>;
  EXPECT_TRUE(rc::check([](const Map& before, const Map& after) {
    const std::string first = to_text(before);
    const std::string second = to_text(after);
    traces::ValueTable values;
    const traces::ValueId old = values.add(first);
    Map patched = before;
    for (const traces::Difference& difference : values.compare(old, values.add(second), 80)) {
      const auto key = static_cast<std::uint8_t>(std::stoul(difference.path.substr(1)));
      patched.erase(key);
      if (!difference.after.empty()) patched[key] = static_cast<std::uint32_t>(std::stoul(difference.after));
    }
    RC_ASSERT(patched == after);
  }));
}

}  // namespace
}  // namespace parley::explain
