// The output of an Antithesis SDK: any lines give verdicts whose names fit in a list of known findings.
#include "support/text_file.hpp"
#include "targets/servers/assertions.hpp"
#include "tests/fuzz/fuzz.hpp"

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of(R"({"antithesis_assert": {"assert_type": "always", "message": "a: b", "hit": true, )"
                   R"("must_hit": true, "condition": false, "location": {"file": "f", "begin_line": 1}}})")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  servers::Description description;
  description.reads_assertions = true;
  servers::Assertions assertions(description);
  const std::string text(fuzz::text_of(data, size));
  int violations = 0;
  for (std::string_view rest = text; !rest.empty();)
    violations += assertions.take_sdk_output(0, support::take_line(rest)) ? 1 : 0;
  for (const PropertyVerdict& found : assertions.verdicts()) {
    check(found.property.find_first_of(":,# \n") == std::string::npos, "a property is one word");
    violations -= found.verdict == Verdict::kViolated ? 1 : 0;
  }
  check(violations == 0, "no later line takes a violation back");
  return 0;
}
