// Any text: an ITF trace whose values survive being written and read, or an InputError.
#include <stdexcept>

#include "checker/scenario/json_terms.hpp"
#include "checker/scenario/scenario.hpp"
#include "checker/scenario/typed.hpp"
#include "support/error.hpp"
#include "targets/mappings/itf.hpp"
#include "targets/mappings/patterns.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace parley::fuzz {

std::vector<Input> fuzz_seeds() {
  return {input_of(R"({"vars": ["a"], "states": [{"#meta": {}, "a": {"#map": [[{"#bigint": "-70"}, [true, "x y"]],)"
                   R"( [3, {"#set": [{"#tup": [1, "p0"]}, {"#tup": []}]}]]}}, {"a": {"#unserializable": "Int"}}]})"),
          input_of(R"({"states": [{"m": {"tag": "Vote", "value": {"yes": {"tag": "Some", "value": 1}}}}]})")};
}

void check_pattern(const mappings::Value& value) try {
  const std::string text = format_term(mappings::pattern_of(value, {}));
  const std::optional<scenario::Term> read = scenario::parse_term(text);
  check(read.has_value() && format_term(*read) == text, "a value stays one pattern, whatever its strings hold");
  const auto typed =
      scenario::parse_term(format_term(typed_form(scenario::kTypedValue, mappings::typed_content_of(value, {}))));
  check(typed.has_value() && matches(*typed, lowered(*typed)), "a typed pattern matches its own value");
  for (const std::string& json : {to_json_text(value, mappings::Notation::kItf), json_of(*typed)})
    if (const auto reported = scenario::parse_term(json))
      check(matches(*typed, *reported), "a node may report a value as ITF writes it, or as it was sent");
} catch (const std::invalid_argument&) {
  // The value has no pattern, which a mapping that uses it reports.
}

}  // namespace parley::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  try {
    for (const mappings::Value& state : mappings::parse_itf(fuzz::text_of(data, size), "fuzz").states)
      for (const mappings::Value& value : state.items) {
        const nlohmann::json written = nlohmann::json::parse(to_json_text(value, mappings::Notation::kItf));
        check(mappings::read_itf_value({written, "written"}) == value, "a value survives its text");
        check(nlohmann::json::accept(to_json_text(value)), "events are JSON");
        fuzz::check_pattern(value);
      }
  } catch (const InputError& error) {
    check(error.file() == "fuzz", "the error names the file");
  }
  return 0;
}
