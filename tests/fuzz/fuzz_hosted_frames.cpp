// Any frame of a hosted program, as a schema and as a reply: values that encode and decode again, or a refusal.
#include "modules/hosted/calls.hpp"
#include "support/error.hpp"
#include "support/replace.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

constexpr const char* kSchema = R"({"interface": 3, "name": "a", "types": [{"kind": "natural"}, {"kind": "str"},
  {"kind": "struct", "name": "Config", "parts": [0, 0], "names": ["n", "t"]}, {"kind": "signed", "parts": [2],
  "shared": true},
  {"kind": "union", "parts": [2, 3]}, {"kind": "set", "parts": [4]}, {"kind": "map", "parts": [1, 5]},
  {"kind": "struct", "name": "State", "parts": [6], "names": ["votes"]}], "config": 2, "defaults": [0, 0], "state": 7,
  "monitor": 7, "message": 4, "output": 4, "timer": 1, "ranges": {"n": [4]}, "resilience": 3, "uniform": false,
  "properties": [{"name": "p", "kind": "eventually", "formula": "", "tested_by": 1}], "tolerates_byzantine": true,
  "keeps_nodes": false, "invariants": [{"name": "q", "kind": "each_pair", "formula": ""}]})";

void check_round_trip(const parley::hosted::Box& value) {
  const auto again = parley::hosted::value_from(*value.ref().type, parley::hosted::encoding_of(value.view()));
  parley::check(again && equal_values(again->view(), value.view()), "a value survives its encoding");
}

}  // namespace

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  const std::string reply{3, 0, 0, 0, 0, 6, 0, 0, 3, 0, 1, 2, 4, 0, 0, 12, 1, 1, 97, 2, 1, 5, 6, 0, 0, 0, 7, 8};
  const std::string edit{3, 20, 3, 0, 5, 0, 1, 2, 0, 0, 0, 0, 0, 0, 21, 0, 0, 10, 0, 0, 1, 3, 97, 98, 99, 1, 1, 0};
  return {input_of(edit), input_of(kSchema), input_of(reply), input_of(std::string{2, 18, 5, 6, 0, 17, 0, 0, 2, 0, 0})};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  using namespace parley::hosted;
  try {
    check_round_trip(read_schema(fuzz::text_of(data, size), "fuzz")->default_config);
  } catch (const InputError& error) {
    check(error.file() == "fuzz", "the error names the file");
  }
  static const auto stateless = read_schema(kSchema, "seed");
  static const auto keeping = [] {
    std::string text = kSchema;
    replace_all(text, R"("keeps_nodes": false)", R"("keeps_nodes": true)");
    return read_schema(text, "seed");
  }();
  const auto& schema = size % 2 == 0 ? stateless : keeping;
  const Box field(*schema->slots[value_slot::kState]->parts[0]);
  try {
    Slots slots;
    const Reply reply = read_reply(*schema, {CallKind::kStart, "", 0, {}, {field.view()}}, fuzz::text_of(data, size),
                                   size % 4 == 0 ? &slots : nullptr);
    if (reply.outcome && reply.outcome->state.data() != nullptr) check_round_trip(reply.outcome->state);
    for (const Action& action : reply.outcome.value_or(Outcome{}).actions)
      if (action.value.data() != nullptr) check_round_trip(action.value);
  } catch (const Refusal&) {
  }
  return 0;
}
