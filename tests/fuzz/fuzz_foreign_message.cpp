// The scanner agrees with nlohmann's parser, and whatever a node prints leads only to well-formed messages.
#include <algorithm>

#include <nlohmann/json.hpp>

#include "net/foreign/json_scan.hpp"
#include "net/foreign/mutation.hpp"
#include "net/foreign/services.hpp"
#include "support/json_text.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {
using namespace parley;

bool scans(std::string_view text) {
  return foreign::for_each_member(text, [](std::string_view, std::string_view) {});
}

void compare_parsers(std::string_view text) {
  // nlohmann skips a byte order mark and stops at a zero byte; the scanner does not check encodings.
  const bool is_ascii = std::ranges::all_of(text, [](unsigned char c) { return c > 0 && c < 0x80; });
  if (!is_ascii || support::nests_deeper_than(text, foreign::kMaxJsonDepth)) return;
  try {
    check(nlohmann::json::parse(text).is_object() == scans(text), "the scanner accepts exactly the objects");
  } catch (const nlohmann::json::parse_error& error) {
    const bool is_grammatical = std::string_view(error.what()).find("surrogate") != std::string_view::npos;
    check(is_grammatical || !scans(text), "the scanner refuses what is no JSON");
  } catch (const nlohmann::json::out_of_range&) {  // a number beyond double, which the grammar allows
  }
}

}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  return {
      input_of(R"({"src":"n0","dest":"n1","body":{"type":"a\n\u00e9","x":[1,-2.5e3,true,null,{}],"msg_id":1}})"),
      input_of(R"( {"body": {"type": "cas", "key": [0], "from": 1, "to": {"b":"2"}}, "src": "n1", "dest": "seq-kv"})"),
      input_of(R"({"src":"c1","dest":"lww-kv","body":{"type":"write","key":"k","value":9223372036854775807}})")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = fuzz::text_of(data, size);
  compare_parsers(text);
  const foreign::Roster roster{2, 2};
  foreign::Message message;
  if (!foreign::parse_message(text, roster, message).empty()) return 0;
  check(scans(foreign::canonical(message.body)), "a canonical body is an object");
  Rng rng(size);
  Choices choices(rng);
  foreign::Services services;
  if (roster.id_of(message.dest) == roster.services())
    check(scans(foreign::serve(services, message, choices).body), "a service's reply is an object");
  foreign::mutate_body(message.body, choices);
  foreign::mutate_value(message.body, roster, choices);
  std::string line;
  foreign::append_line(line, message, "id", 1);
  foreign::Message again;
  check(foreign::parse_message(line, roster, again).empty() && again.body == message.body, "a message passes through");
  return 0;
}
