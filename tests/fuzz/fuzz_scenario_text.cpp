// Any text: a scenario that survives being written and read, or an InputError. A term that fits a type can be built.
#include <map>
#include <set>

#include "checker/scenario/scenario.hpp"
#include "checker/scenario/values.hpp"
#include "protocols/core/equal.hpp"
#include "protocols/core/signed.hpp"
#include "support/error.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace parley::fuzz {

enum class Colour : std::uint8_t { kRed, kBlue };
struct Vote {
  std::int16_t view = 0;
  std::optional<Colour> colour;
};
struct Mixture {
  std::vector<Signed<Vote>> votes;
  std::map<std::pair<ProcessId, bool>, std::string> names;
  std::set<std::uint64_t> seen;
  ProcessSet who;
  std::array<std::uint8_t, 2> digest{};
  std::vector<std::uint8_t> bytes;
};
using AnyMessage = std::variant<Vote, Signed<Vote>, Mixture>;

std::vector<Input> fuzz_seeds() {
  return {
      input_of("scenario 1\nexperiment e.json # why\nset a={\"b\": \"#\"}\nbyzantine p0\nclock p1 0.5\nsever p0 | p1"),
      input_of("deliver p0,p1 -> p2 Vote{view: -1, colour: Red} nth=2 choices=1,2 jitter=3 cut=1\nrun 2\nat 3.25"),
      input_of("send p0 -> p1 Vote({colour: Some(Red)}) signed by p0\nfire p0 itf.value([itf.like(A{b: _})])\n"
               "send p0 -> p1 Mixture({seen: itf.set(1), names: itf.map([p1, true]: a)})"),
      input_of("hold * -> p1\nrelease\npartition p0 | p1,p2\nheal\nrun until quiet\nfire * _\nexpect no output p1 7"),
      input_of("send p0 -> * Mixture{votes: [{view: 1} signed by p1,\n_], names: {[p1, true]: \"a\\x00\\\"\"},\n"
               "seen: {2, 1}, who: {p0, p70}, digest: 0x01ff, bytes: 0x}\nexpect agreement")};
}

AnyMessage built_from(const scenario::Term& term) {
  AnyMessage message;
  build_value(term, reflect::ref(message), [](const scenario::Term&, reflect::Ref) { return false; });
  return message;
}

void check_building(const scenario::Term& term) {
  if (!misfit(term, *reflect::const_ref(AnyMessage{}).type, true).empty()) return;
  const AnyMessage message = built_from(term);
  const scenario::Term whole = scenario::term_of(reflect::const_ref(message));
  const scenario::Term read = scenario::parse_term(format_term(whole)).value_or(scenario::Term{});
  check(matches(read, whole) && matches(summary_of(whole), whole), "a value matches its text and its summary");
  matches(term, whole);  // must return for any pattern
  check(equal(built_from(read), message), "a value survives its text");
}

}  // namespace parley::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  try {
    const scenario::Scenario parsed = scenario::parse_scenario(fuzz::text_of(data, size), "fuzz");
    const std::string text = format_scenario(parsed);
    check(format_scenario(scenario::parse_scenario(text, "written")) == text, "a scenario survives its text");
    for (const scenario::Step& step : parsed.steps) fuzz::check_building(step.term);
  } catch (const InputError& error) {
    check(error.file() == "fuzz" && error.place().starts_with("line "), "the error names file and line");
  }
  return 0;
}
