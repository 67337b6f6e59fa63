// Any two lines as printed values: both can be abbreviated, and they have differences exactly if they are different.
#include "experiment/traces/value_table.hpp"
#include "tests/fuzz/fuzz.hpp"

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of("S{a: [1, 2], b: {p0: V{x: \"}\"} signed by p1}}\nS{a: [2], b: {p0: V{x: \"\"} signed by p2}}"),
          input_of("{\"type\":\"read\",\"a\":[\"\\\"\"]}\n{\"type\":\"write\"}"),
          input_of("MixedState{honest: S{a: 1}, byzantine: []}\na: 1; b: {}")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = parley::fuzz::text_of(data, size);
  const std::string_view first = text.substr(0, text.find('\n'));
  parley::traces::ValueTable values;
  const parley::traces::ValueId before = values.add_state(first);
  const parley::traces::ValueId after = values.add_state(text.substr(std::min(first.size() + 1, size)));
  const bool are_equal = values.nodes()[before].text == values.nodes()[after].text;
  parley::check(values.compare(before, after, 20).empty() == are_equal, "only equal values have no differences");
  parley::check(values.brief(before, 20).size() < 200, "an abbreviation is short");
  parley::check(!parley::traces::kind_of(first).empty(), "every value has a kind");
  return 0;
}
