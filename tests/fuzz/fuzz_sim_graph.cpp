// Any text is refused or yields edges between existing nodes. The first byte chooses the format and n.
#include "net/sim/graph_file.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {
using namespace parley;
}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  return {input_of("@title\nsource;target\n\"a\";b\r\nb;c\n"),
          input_of("L1 2 {'w': 1}\n2\t3 0.5\n# end\n"),
          input_of("Lx y\na b\nb c\n"),
          input_of(R"(A<g:graph edgedefault="directed"><node id="a"><graph><node id="b"/></graph></node>
<edge source="a" target="b" directed="0"/></g:graph>)"),
          input_of(R"(Bgraph [ directed 1 node [ id 1 x [ y "]" ] ] node [ id 2 ] edge [ source 1 target 2 ] ])"),
          input_of(R"(G{"nodes":[],"edges":[{"node1_pub":"a","node2_pub":"b","capacity":"5"}]})"),
          input_of(R"(C{"nodes":[{"pub_key":"a"}],"edges":[{"node1_pub":"a","node2_pub":"b"}]})")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string text = support::normalize_text(std::string(fuzz::text_of(data + 1, size - 1)));
  const unsigned format = data[0] % 4U;
  const std::uint32_t n = data[0] / 4U % 8;
  sim::GraphFile graph;
  try {
    if (format == 0) graph = sim::parse_edge_list(text, "g", n);
    if (format == 1) graph = sim::parse_graphml(text, "g", n);
    if (format == 2) graph = sim::parse_gml(text, "g");
    if (format == 3) graph = n == 0 ? sim::parse_lnd_graph(text, "g") : sim::parse_lnd_channels(text, "g");
  } catch (const InputError&) {
    return 0;
  }
  check(format != 0 || n == 0 || graph.nodes <= n, "an edge list fits n");
  for (const auto& [from, to] : graph.edges) check(from < graph.nodes && to < graph.nodes, "edges join nodes");
  return 0;
}
