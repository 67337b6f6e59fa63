// Any text: a mapping that turns a trace into single lines, or an InputError. Any text also gives a TLA+ skeleton.
#include "support/error.hpp"
#include "targets/mappings/script.hpp"
#include "targets/mappings/tla_modules.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace parley::fuzz {

std::vector<Input> fuzz_seeds() {
  return {input_of("set n=3\nvalue None = null\non go, init # why\n  receive p$m.src -> p0 $m.body\ncompare\n"
                   "  for n in $up: if not $vote[$n] is none: expect state p$n {a: $old.vote.values, b: \"$\\\"\"}\n"
                   "  for n in new $up: if $n in $a::vote: expect state p0 {yes: p$up}\n"),
          input_of("action $mbt::actionTaken\non go\n"),
          input_of("CONSTANTS N, Send(_, _) (* a (* b *) *)\nVARIABLE x, \\* c\n y\nTPInit == x = \"\\\"\"")};
}

constexpr std::string_view kTrace = R"({"states": [
  {"mbt::actionTaken": "go", "up": {"#set": [0]}, "a::vote": {"#map": [[0, "a\nb"], [1, {"tag": "None", "value": {}}]]},
   "mbt::nondetPicks": {"m": {"tag": "Some", "value": {"src": 1, "body": {"tag": "Vote", "value": [true]}}}}},
  {"mbt::actionTaken": "go", "up": {"#set": [0, 1]}, "a::vote": {"#map": [[0, 1], [1, 2]]},
   "mbt::nondetPicks": {"m": {"tag": "Some", "value": {"src": 0, "body": "Ask"}}}}]})";

}  // namespace parley::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  const std::string_view text = fuzz::text_of(data, size);
  const std::string skeleton = skeleton_module("MTrace", "M", mappings::outline_of_module(text));
  check(skeleton.starts_with("---- MODULE MTrace") && skeleton.ends_with("====\n"), "a skeleton is a module");
  static const mappings::ItfTrace trace = mappings::parse_itf(fuzz::kTrace, "trace");
  check(!mappings::matches_everything(text) || text.find("TRUE") != std::string_view::npos, "only TRUE matches all");
  try {
    mappings::MappingUse use;
    for (const mappings::ScriptLine& line : script_of(mappings::parse_mapping(text, "fuzz"), trace, use))
      check(line.text.find('\n') == std::string::npos && line.mapping_line > 0, "a value adds no line");
    const std::string kept = mappings::split_config(text, "fuzz").text;
    for (std::size_t at = 0; at < text.size(); ++at)
      check(kept.at(at) == text[at] || kept[at] == ' ', "a configuration is kept, but for blanked sections");
  } catch (const InputError& error) {
    check(error.file() == "fuzz" || error.file() == "trace", "the error names the file");
  }
  return 0;
}
