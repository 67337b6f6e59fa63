// Any text: weights that the engines accept, or an InputError.
#include "experiment/readers/stake_file.hpp"
#include "protocols/core/weights.hpp"
#include "support/error.hpp"
#include "tests/fuzz/fuzz.hpp"

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of("name,power\n\"a, b\",12\nc,1152921504606846000\n"), input_of("5\n7\n"),
          input_of(R"({"app_state": {"staking": {"params": {"max_validators": 2}}, "gentxs": [{"body": {"messages": [
            {"@type": "MsgCreateValidator", "validator_address": "a",
             "value": {"denom": "u", "amount": "5000000"}}]}}]}})"),
          input_of(R"({"result": {"validators": [{"voting_power": "3"}, {"power": 4}], "total": "2"}})")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  try {
    const std::vector<std::uint64_t> weights = experiment::parse_stake(fuzz::text_of(data, size), "fuzz");
    check(!weights.empty() && !check_weights(weights, static_cast<std::uint32_t>(weights.size())), "they are weights");
  } catch (const InputError& error) {
    check(error.file() == "fuzz" && !error.expectation().empty(), "the error names file and expectation");
  }
  return 0;
}
