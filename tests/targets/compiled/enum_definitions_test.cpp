// Verdicts do not depend on the numbers of enumerators.
#include "modules/compiled/enum_definitions.hpp"

#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "tests/cli/script_fixture.hpp"
#include "tests/targets/compiled/status.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::cli {
namespace {

TEST(EnumDefinitions, AreFoundInAnySpelling) {
  const std::set<modules::EnumDefinition> expected{{"A", {"a", "b", "c"}}, {"B", {"d", "e"}}, {"C", {}}, {"", {"f"}}};
  EXPECT_EQ(modules::find_enum_definitions(R"source(
      enum class Opaque : int; enum Plain { x }; void f(enum Plain p) { x, y; }
      auto s = "\" enum class S { x }"; auto r = R"-( " enum class R { x } )-";
      enum class [[nodiscard]] A : std::conditional_t<true, int, long> { a = ',', b [[deprecated]] = 1'000,
      # 3 "enum class F { x }"
        c = g(x, y, T{x, y}), };
      enum Outer::B : decltype(0) { d = h<int, long, x>, e };
      enum struct C {}; typedef enum : short { f } D;)source"),
            expected);
}

using EnumsInSource = ScriptFixture;

TEST_F(EnumsInSource, EveryEngineHasAllValuesAndRefusesOthers) {
  expect_status(0, R"(mkdir status; cp "$SOURCE"/tests/targets/compiled/status.hpp status/generic.hpp)");
  folder_.write("status/status.hpp", R"(
      #include "generic.hpp"
      #define MORE(X) X(Negative, -70000) X(Flag, 1LL << 62) X(Odd, 0x123456789abcd)
      #define ENUMERATOR(name, value) k##name = value,
      namespace parley::status {
      enum class Code { kFine, kOther };
      template <int kBase> struct Codes {
        enum class Code : std::int64_t { kFine = 1000, kAlias = kFine, MORE(ENUMERATOR) kGone = kBase + 10 };
      };
      using Protocol = Status<Codes<400>::Code>;
      })");
  folder_.write("e.json", R"({"protocol": "status", "n": 3, "t": 1, "explore": {"faulty": 1}})");
  const auto run = [](const std::string& verb, const std::string& parameter) {
    return "parley " + verb + " e.json --source status --set parameters/" + parameter;
  };
  for (const char* search : {"explore", "attack --budget 500"}) {
    expect_status(0, run(search, "obeys=false"));
    for (const std::string code : {"gone", "negative", "flag", "odd"})
      expect_output(1, run(search, "fatal=" + code), "kept is violated");
  }
  expect_output(1, "parley test out/attack-counterexample.scenario --source status", "code: Odd");
  expect_output(1, run("up --seconds 2", "sent=gone"), "violated");
  const std::string refusal = "77 is no known enumerator of Code";
  for (const char* verb : {"explore", "attack", "simulate", "up"}) expect_output(1, run(verb, "garbles=true"), refusal);
}

enum class Wide : std::uint16_t { kFine, kGone = 410 };

TEST(EnumsInAProgram, NothingHoldsAgainstAnAdversaryThatLackedValues) {
  static constexpr modules::ProtocolModule kModule = modules::describe_module<status::Status<Wide>>("test");
  const ProtocolEntry& entry = verbs::register_module(kModule);
  const std::atomic<bool> stop = false;
  VerbOptions options;
  options.stop = &stop;
  options.runs = 20;
  for (const auto search : {entry.explore, entry.attack}) {
    const auto verdict_with = [&](const std::string& faults) {
      return search(
                 experiment::parse_experiment_text(R"({"protocol": "status", "n": 3, )" + faults + "}", "e.json", {}),
                 options)
          .verdicts.at(0);
    };
    EXPECT_EQ(verdict_with(R"("t": 0)").verdict, Verdict::kHolds);
    const PropertyVerdict found =
        verdict_with(R"("t": 1, "faults": {"byzantine": [{"process": 0, "strategies": [{"type": "equivocate"}]}]})");
    EXPECT_EQ(found.verdict, Verdict::kUnknown);
    EXPECT_PRED_FORMAT2(testing::IsSubstring, "values of Wide: {Fine}", found.note);
  }
}

}  // namespace
}  // namespace parley::cli
