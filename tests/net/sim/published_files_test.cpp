// Graphs and latency matrices in the forms that data sets, libraries and spreadsheets use.
#include <gtest/gtest.h>

#include "net/sim/graph_file.hpp"
#include "net/sim/latency_file.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"

namespace parley::sim {
namespace {

const std::vector<Edge> kPathOfThree{{0, 1}, {1, 2}};

TEST(PublishedGraphs, EdgeListsOfOnePath) {
  for (const char* text :
       {"source,target\n0,1\n1,2", "\xef\xbb\xbf\"0\";\"1\";0,5\r\n;;\r\n1;2;1,5\r\n", "sep=;\nvon;nach\n1;2\n2;3",
        "My graph\n\nId,Target,Source\n9,1,0\n8,2,1", ",a,b\n0,10,20\n1,20,99999999999",
        "0 1 {'weight': 4, 'x': 'a;b'}\n1 2 {}", "0.0 1.0\n1e+00 2e+00 # last, really", "0\t\t1\n1 2,0.5",
        "1|2|-1\n2|3|0", "% KONECT\n1 2 1 1289241911\n2 3 1 1289241941", "u v\nv w",
        "source,target,tags\na,b,x;y\nb,c,z", "node1,node2\nnode2,node3",
        "from,to\nNew York,\"Washington, DC\"\nfrom,to\n\"Washington, DC\",Oslo"})
    for (const std::uint32_t n : {0U, 3U}) {
      const GraphFile graph = parse_edge_list(support::normalize_text(text), "g", n);
      EXPECT_EQ(graph.edges, kPathOfThree) << text;
      EXPECT_EQ(graph.nodes, 3U) << text;
    }
}

TEST(PublishedGraphs, IdsThatFitAreKept) {
  EXPECT_EQ(parse_edge_list("3 1", "g", 4).edges, (std::vector<Edge>{{3, 1}}));
  EXPECT_EQ(parse_edge_list("4 1", "g", 4).edges, (std::vector<Edge>{{3, 0}}));
  EXPECT_EQ(parse_edge_list("5 1", "g", 4).edges, (std::vector<Edge>{{1, 0}}));
}

TEST(PublishedGraphs, DoubtfulRowsAreReported) {
  const char* text = "von nach\na b\nb c";
  EXPECT_THROW(parse_edge_list(text, "g", 0), InputError);
  EXPECT_EQ(parse_edge_list(text, "g", 0, true).edges, kPathOfThree);
  EXPECT_EQ(parse_edge_list(text, "g", 0, false).nodes, 5U);
  EXPECT_EQ(parse_edge_list(text, "g", 3).edges, kPathOfThree);
  EXPECT_EQ(parse_edge_list("0 1\n1 2x", "g", 0).warnings.size(), 1U);
  EXPECT_EQ(parse_edge_list("7 1\n1 007", "g", 0).warnings.size(), 1U);
  EXPECT_EQ(parse_edge_list("a b\nb A", "g", 0).warnings.size(), 1U);
  EXPECT_THROW(parse_edge_list("0 1 1 0\n1 0 0 1\n1 0 0 1\n0 1 1 0", "g", 0), InputError) << "an adjacency matrix";
}

TEST(PublishedGraphs, AThirdColumnOfNodesIsNotLost) {
  for (const char* text : {"e 1 2\ne 2 3", "0 -> 1\n1 -> 2", "a\tpp\tb\nb\tpp\tc"})
    EXPECT_THROW(parse_edge_list(text, "g", 0), InputError) << text;
  EXPECT_EQ(parse_edge_list("source kind target\na pp b\nb pp c", "g", 0).edges, kPathOfThree);
  EXPECT_EQ(parse_edge_list("0 1\n1 2 3\n2 3", "g", 0).warnings.size(), 1U);
  for (const char* star : {"0 1 1\n0 2 1", "hub a 1\nhub b 2"})
    EXPECT_TRUE(parse_edge_list(star, "g", 0).warnings.empty()) << star;
}

TEST(PublishedGraphs, ALineOfCountsIsReported) {
  const char* text = "3 2\n1 2\n2 3";
  EXPECT_EQ(parse_edge_list(text, "g", 0).warnings.size(), 1U);
  EXPECT_EQ(parse_edge_list(text, "g", 0, true).edges, kPathOfThree);
  EXPECT_TRUE(parse_edge_list(text, "g", 0, false).warnings.empty());
}

TEST(PublishedGraphs, GraphmlWithPrefixesPortsGroupsAndMixedEdges) {
  const char* text = R"(<g:graphml xmlns:g="urn:g"><g:graph edgedefault="undirected">
    <g:node id="a"><g:port name="p"/><g:data><node id="decoration"/></g:data></g:node>
    <g:node id="group"><g:graph><g:node id="b"/><g:node id="&#99;"/></g:graph></g:node>
    <g:edge source="a" sourceport="p" target="b"/><g:edge source="b" target="c" directed="true"/>
    </g:graph></g:graphml>)";
  const GraphFile graph = parse_graphml(text, "g");
  EXPECT_EQ(graph.nodes, 3U);
  EXPECT_TRUE(graph.directed);
  EXPECT_EQ(graph.edges, (std::vector<Edge>{{0, 1}, {1, 0}, {1, 2}}));
  EXPECT_EQ(parse_graphml(text, "g", 4).nodes, 4U);
}

TEST(PublishedGraphs, Gml) {
  const GraphFile graph = parse_gml(R"(Creator "a [tool]" # comment
    graph [ node [ id 5 label "]" graphics [ id 9 ] ] edge [ target 7 source 5 ]
    node[id 7] node [ id 1 ] edge [ source 7 target 1 ] directed 1 ])",
                                    "g");
  EXPECT_EQ(graph.edges, kPathOfThree);
  EXPECT_TRUE(graph.directed);
  for (const char* text : {"", "graph [ node [ id 1 ]", "graph [ node [ ] ]", "graph [ edge [ source 1 target 2 ] ]",
                           "graph [ ] graph [ ]", "graph [ ] node [ id 1 ]", "graph [ directed 2 ]"})
    EXPECT_THROW(parse_gml(text, "g"), InputError) << text;
}

TEST(PublishedGraphs, LndChannels) {
  const GraphFile graph = parse_lnd_graph(R"({"nodes": [{"pub_key": "03a", "alias": "x"}, {"pub_key": "02b"}],
    "edges": [{"node1_pub": "03a", "node2_pub": "02b", "capacity": "5"}, {"node1Pub": "02b", "node2Pub": "02c"}]})",
                                          "g");
  EXPECT_EQ(graph.edges, kPathOfThree);
  EXPECT_EQ(graph.warnings.size(), 1U);
}

TEST(PublishedLatencies, FormsOfOneMatrix) {
  const std::vector<std::vector<double>> expected{{0, 80.5}, {79, 0}};
  for (const char* text : {"0,80.5\n79,0", "0;80,5\n79;0", "a b\n0 80.5\n79 0", "a,0,80.5\nb,79,0",
                           "Ping times\nfrom/to,A,B\na,,80.5 ms\nb,79ms,-", "\tb\ta\na\t80.5\t0\nb\t0\t79",
                           ",0,1\n0,0,80.5\n1,79,0", "0,1\n0,80.5\n79,0", "\"a\" \"b\"\n\"a\" 0 80.5\n\"b\" 79 0"})
    EXPECT_EQ(parse_latency_matrix(text, "m").latency, expected) << text;
  for (const char* text : {",a,b\n0,0,80.5\n1,79,0", "\"\",a,b\n\"1\",0,80.5\n\"2\",79,0", "a b\n1 0 80.5\n2 79 0"}) {
    EXPECT_EQ(parse_latency_matrix(text, "m").latency, expected) << text;
    EXPECT_EQ(parse_latency_matrix(text, "m").regions, (std::vector<std::string>{"a", "b"})) << text;
  }
  for (const char* text : {",5\n5,", "0\n5,0", ",a,b\na,0,5\nb,,0"})
    EXPECT_EQ(parse_latency_matrix(text, "m").latency, (std::vector<std::vector<double>>{{0, 5}, {5, 0}})) << text;
}

TEST(PublishedLatencies, GapsAndAmbiguitiesAreRefused) {
  for (const char* text : {"", "0,1,2\n1,0,2", "0,-1\n1,0", "0,inf\n1,0", "0,\"1,234\"\n1,0", ",a,b\na,0,1\nc,1,0",
                           "0,5,\n5,0,5\n5,5,0", "0\n,0"})
    EXPECT_THROW(parse_latency_matrix(text, "m"), InputError) << text;
}

}  // namespace
}  // namespace parley::sim
