// Any bytes are refused as coverage notes, or yield graphs whose flow can be solved.
#include "checker/campaign/probe/flow.hpp"
#include "tests/fuzz/fuzz.hpp"

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  constexpr std::uint32_t kFileName = 0x00612f64;  // "d/a"
  // The header, then one function: three blocks, their arcs, and a line.
  const std::vector<std::uint32_t> words{0x67636e6f, 0, 0,          0,  0, 0,  0x01000000, 40, 7, 0,          0,  0,
                                         0,          4, kFileName,  8,  1, 10, 0x01410000, 4,  3, 0x01430000, 12, 0,
                                         2,          1, 0x01430000, 20, 2, 1,  0,          2,  0, 0x01450000, 20, 2,
                                         0,          4, kFileName,  9};
  const auto bytes = std::as_bytes(std::span(words));
  check(faults::parse_notes({reinterpret_cast<const char*>(bytes.data()), bytes.size()}, "d").has_value(), "a seed");
  return {Input(bytes.begin(), bytes.end())};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto graphs = parley::faults::parse_notes(parley::fuzz::text_of(data, size), "d");
  for (const parley::faults::FlowGraph& graph : graphs.value_or(std::vector<parley::faults::FlowGraph>())) {
    parley::faults::FlowSolver solver(graph);
    const std::vector<std::int64_t> counters(solver.counters(), 1);
    parley::check(solver.solve(counters).size() == graph.arcs.size(), "one count for each arc");
    for (const std::uint32_t arc : parley::faults::ordinary_arcs(graph)) parley::check(arc < graph.arcs.size(), "arc");
  }
  return 0;
}
