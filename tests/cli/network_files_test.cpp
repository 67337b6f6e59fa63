// Experiments that take their graph, latencies and size from files.
#include "experiment/experiment.hpp"
#include "tests/cli/verb_fixture.hpp"

namespace parley::cli {
namespace {

using NetworkFiles = VerbFixture;

TEST_F(NetworkFiles, TheDocumentNeedsNoSmallFileAfterwards) {
  folder_.write("g.csv", "source,target\na,b\nb,c\n");
  folder_.write("m.csv", ",x,y\nx,0,161.4\ny,158.2,0\n");
  const Experiment first = experiment::read_experiment(folder_.write("e.json", R"({"protocol": "gossip", "t": 0,
    "topology": {"type": "edge_list", "file": "g.csv"}, "network": {"scheduler": "events",
    "latency": {"type": "regions", "file": "m.csv", "scale": 0.5, "region_of": ["y", "x"]}}})"));
  std::filesystem::remove(path("g.csv"));
  std::filesystem::remove(path("m.csv"));
  for (const Experiment& experiment : {first, experiment::parse_experiment(first.document, "trace")}) {
    const sim::Regions regions = experiment.network.regions.value_or(sim::Regions{});
    ASSERT_EQ(regions.latency.size(), 2U);
    EXPECT_EQ(experiment.n, 3U);
    EXPECT_EQ(experiment.network.topology.link_count(), 4U);
    EXPECT_EQ(regions.between(ProcessId{0}, ProcessId{1}).a, 79);
    EXPECT_EQ(regions.between(ProcessId{1}, ProcessId{0}).a, 81);
    EXPECT_EQ(regions.between(ProcessId{1}, ProcessId{2}).a, 1);
  }
}

TEST_F(NetworkFiles, InlineFractionsAreRounded) {
  const Experiment experiment =
      experiment::read_experiment(folder_.write("e.json", R"({"protocol": "bracha", "n": 4, "t": 1,
    "network": {"scheduler": "events", "latency": {"type": "regions", "matrix": [[0, 80.7], [79.1, 3.4]]}}})"));
  const sim::Regions regions = experiment.network.regions.value_or(sim::Regions{});
  EXPECT_EQ(regions.latency.at(0).at(0).a, 1);
  EXPECT_EQ(regions.latency.at(0).at(1).a, 81);
}

TEST_F(NetworkFiles, LndCapacitiesFundThePaymentStudy) {
  folder_.write("g.json", R"({"nodes": [], "edges": [{"node1_pub": "a", "node2_pub": "b", "capacity": "500"},
    {"node1_pub": "b", "node2_pub": "a", "capacity": 70, "node1_policy": {"disabled": true}, "node2_policy": null}]})");
  const std::string topology = R"("topology": {"type": "lnd", "file": "g.json", "capacities": true}})";
  const Experiment study =
      experiment::read_experiment(folder_.write("e.json", R"({"study": "hypergraph", )" + topology));
  EXPECT_EQ(experiment::parse_experiment(study.document, "counterexample").document.at("parameters").at("channels"),
            nlohmann::json::parse(R"([{"a": 0, "b": 1, "capacity": 500},
              {"a": 1, "b": 0, "capacity": 70, "a_disabled": true, "b_disabled": true}])"));
  const Finished other = run({"simulate", folder_.write("p.json", R"({"protocol": "gossip", "t": 0, )" + topology)});
  EXPECT_EQ(other.status, 2);
  EXPECT_NE(other.err.find("/topology/capacities"), std::string::npos) << other.err;
}

TEST_F(NetworkFiles, IsolatedProcessesAreReportedOnce) {
  folder_.write("g.txt", "1 2\n2 3\n");
  const Finished finished = run({"simulate", folder_.write("e.json", R"({"protocol": "bracha", "n": 4, "t": 1,
    "topology": {"type": "edge_list", "file": "g.txt"}})")});
  EXPECT_EQ(finished.err, "parley: warning: " + path("g.txt") + ": isolated processes (1 of 4): 0\n");
}

}  // namespace
}  // namespace parley::cli
