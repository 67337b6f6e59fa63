// A description and a finding, as a JSON pair: an InputError, or commands that can be started and plans that read back.
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "targets/servers/finding.hpp"
#include "tests/fuzz/fuzz.hpp"

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of(R"([{"start": ["./a '{v} {{x}' {each:{name}={first:{host}}}", ["b", "{if-first:{id}}"]],
"client": "c {v}", "variables": {"v": "x y"}, "files": {"d/f": ["{lines:{ {index} }}"]}, "actions": {"z": "z"},
"roles": {"r": ["n0"]}, "spares": 1, "join": "j {if-joiner:{each-r:{host}}}", "upgrade": {"v": "{v}2"}},
{"parley_servers": 1, "time": "virtual", "settings": {"node_count": 2}, "plan": {"seed": 1, "latency": 1,
"sync_time": 1, "extra_reads": 0, "faults": [{"kind": "z", "nodes": ["n1"], "after": "sync"}]}}])")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  servers::Finding finding;
  try {
    const nlohmann::json pair = support::parse_json(fuzz::text_of(data, size), "fuzz");
    if (!pair.is_array() || pair.size() != 2) return 0;
    finding = servers::read_finding({pair[1], "fuzz"}, {pair[0], "fuzz"}, {});
    finding.plan = draw_plan(finding.description, finding.is_virtual, size, 1);
  } catch (const InputError& error) {
    check(error.file() == "fuzz" && !error.expectation().empty(), "the error names file and expectation");
    return 0;
  }
  for (const servers::Words& command : finding.description.commands()) {
    check(!command.empty(), "a command has a program");
    for (const std::string& word : command) check(word.find('\0') == std::string::npos, "a word stays one word");
  }
  const nlohmann::json plan = plan_to_json(finding.plan);
  check(plan_to_json(read_plan({plan, "fuzz"}, finding.description, finding.is_virtual)) == plan, "a plan reads back");
  return 0;
}
