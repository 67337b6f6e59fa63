// QUANTAS documents of 2026, simulated and over sockets, and the commands of `up --ssh`.
#include <gtest/gtest.h>

#include "deploy/node/process_groups.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/error.hpp"
#include "tests/cli/verb_fixture.hpp"
#include "verbs/sweep/quantas/quantas.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

class QuantasModes : public VerbFixture {
 protected:
  // One experiment, with `members` merged into it.
  static json document(const char* type, unsigned peers, const char* members) {
    json experiment{{"id", "first"},
                    {"topology", {{"type", "complete"}, {"initialPeers", peers}, {"initialPeerType", type}}}};
    experiment.merge_patch(json::parse(members));
    return {{"experiments", json::array({experiment})}};
  }
  static SweepPoint read(const json& given, verbs::QuantasMode mode = verbs::QuantasMode::kAbstract) {
    return verbs::read_quantas(given, "theirs.json", mode).front();
  }
  std::string saved(const json& given) const {
    experiment::write_text(path("input.json"), given.dump());
    return path("input.json");
  }
  json first_point(const char* verb, const json& given) const {
    const Finished finished = run({verb, saved(given)});
    EXPECT_EQ(finished.status, 0) << finished.out << finished.err;
    return result().at("points").at(0);
  }
};

TEST_F(QuantasModes, ReadsIdSeedAndPbftParameters) {
  const SweepPoint point = read(document("PBFTPeer", 4, R"({"seed": 7, "rounds": 9,
      "parameters": {"view_change_delay": 33, "checkpoint_interval": 5}})"));
  EXPECT_EQ(point.label(), "id = \"first\"");
  EXPECT_EQ(point.experiment.seed, 7U);
  EXPECT_EQ(point.experiment.document.at("parameters").at("request_ticks"), 33);
  EXPECT_EQ(point.experiment.document.at("parameters").at("checkpoint_interval"), 5);
  EXPECT_TRUE(point.notes.empty());
}

TEST_F(QuantasModes, OverlayTopologiesLinkOtherPeers) {
  const auto graph = [](const char* members) {
    return read(document("ExamplePeer", 6, members)).experiment.network.topology;
  };
  const auto chord = graph(R"({"rounds": 3, "topology": {"type": "chord"}})");
  EXPECT_EQ(chord.link_count(), 18U);
  EXPECT_TRUE(chord.has_link(ProcessId{5}, ProcessId{0}));
  EXPECT_FALSE(chord.has_link(ProcessId{0}, ProcessId{5}));
  EXPECT_EQ(graph(R"({"rounds": 3, "topology": {"type": "kademlia"}})").link_count(), 14U);
}

TEST_F(QuantasModes, AnExperimentOverridesTheRootAndHostsAreIgnored) {
  json given = document("ExamplePeer", 5, R"({"concrete": {"peersPerProcess": 2}, "logging_level": "WARN"})");
  given.merge_patch(json::parse(R"({"logging": {"level": "trace"}, "concrete": {"peersPerProcess": 4,
      "leader": {"ip": "host.invalid"}, "stopCondition": {"type": "time", "milliseconds": 250}}})"));
  const SweepPoint point = read(given, verbs::QuantasMode::kConcrete);
  EXPECT_EQ(deploy::process_groups(point.experiment), (std::vector<std::uint32_t>{2, 2, 1}));
  EXPECT_EQ(point.length.seconds, 0.25);
  EXPECT_EQ(point.log_level, "warning");
  EXPECT_EQ(point.experiment.document.dump().find("host.invalid"), std::string::npos);
  ASSERT_EQ(point.notes.size(), 1U);
  EXPECT_NE(point.notes[0].find("/concrete/leader: is ignored"), std::string::npos);
}

TEST_F(QuantasModes, BadSettingsNameTheirPlace) {
  for (const auto& [members, place] :
       {std::pair(R"({"parameters": {"stopAfterSatisfiedRequests": -1}})", "/rounds"),
        {R"({"rounds": 5, "parameters": {"initialPeers": 9}})", "/parameters/initialPeers"},
        {R"({"rounds": 5, "logging_level": "loud"})", "/logging_level"},
        {R"({"rounds": 5, "seed": -1})", "/seed"},
        {R"({"concrete": {"peersPerProcess": 0}})", "/concrete/peersPerProcess"},
        {R"({"concrete": {"stopCondition": {"type": "never"}}})", "/concrete/stopCondition/type"}}) {
    try {
      read(document("ChordPeer", 8, members));
      ADD_FAILURE() << "accepted " << members;
    } catch (const InputError& error) {
      EXPECT_EQ(error.place(), std::string("/experiments/0") + place);
    }
  }
}

TEST_F(QuantasModes, PeersThatLeaveOrJoinGetTheirOwnProcess) {
  const json given = document("ChurnExamplePeer", 6, R"({"rounds": 8, "concrete": {"peersPerProcess": 6},
      "parameters": {"initiallyAbsentPeerIds": [3], "events": [{"step": 5, "action": "join", "peerId": 2},
      {"step": 2, "action": "leave", "peerId": 2}, {"step": 6, "action": "join", "peerId": 3}]}})");
  EXPECT_EQ(deploy::process_groups(read(given, verbs::QuantasMode::kConcrete).experiment),
            (std::vector<std::uint32_t>{2, 1, 1, 2}));
  // Four peers greet five others in eight rounds, peer 2 in five rounds and peer 3 in two.
  EXPECT_EQ(first_point("simulate", given).at("quantas").at("finalMessageCount"), (4 * 8 + 5 + 2) * 5);
}

TEST_F(QuantasModes, AParasiteWaitsForPublicBlocks) {
  json given = document("BitcoinPeer", 4, R"({"rounds": 400, "parameters": {"mineScaler": 8, "mineRates": [4],
      "parasiteFault": {"leadThreshold": 1, "peerIndices": [0]}}})");
  const auto metrics = [&](unsigned threshold) {
    given["experiments"][0]["parameters"]["parasiteFault"]["publicBlockThreshold"] = threshold;
    return first_point("simulate", given).at("metrics");
  };
  EXPECT_LT(metrics(0).at("reorg_max"), 4);
  EXPECT_GE(metrics(4).at("reorg_max"), 4);
  EXPECT_EQ(metrics(1000).at("common_root_faulty"), 0);
}

TEST_F(QuantasModes, OneDocumentRunsInBothModes) {
  for (const char* type : {"ChordPeer", "KademliaPeer"}) {
    const json given = document(type, 14, R"({"concrete": {"peersPerProcess": 5},
        "parameters": {"stopAfterSatisfiedRequests": 6}})");
    for (const char* verb : {"simulate", "up"}) {
      const json point = first_point(verb, given);
      EXPECT_EQ(point.at("quantas").at("satisfied"), 14 * 6) << type << ' ' << verb;
      EXPECT_EQ(point.at("metrics").at("right"), 1) << type << ' ' << verb;
    }
    const json cluster = json::parse(read_text(path("out/up/cluster.json")));
    EXPECT_EQ(cluster.at("groups"), json({5, 5, 4}));
    for (const json& node : cluster.at("nodes"))
      EXPECT_TRUE(node.at("address").get<std::string>().starts_with("127.0.0.1:"));
  }
}

TEST_F(QuantasModes, GroupedRaftNodesPersistAndServeAClient) {
  const Finished finished = run({"up", saved(json::parse(R"({"protocol": "raft", "n": 5, "t": 2,
      "parameters": {"clients": 1, "operations": 5}, "deploy": {"peers_per_process": 2, "seconds": 60}})"))});
  EXPECT_EQ(finished.status, 0) << finished.out << finished.err;
  EXPECT_EQ(result().at("metrics").at("operations"), 5);
  EXPECT_TRUE(exists("out/up/data-1/wal.log"));
  EXPECT_FALSE(exists("out/up/node-1.err")) << "node 1 has no process of its own";
}

TEST_F(QuantasModes, AnExperimentThatDidNotRunIsUndecided) {
  const std::string file = saved(document("ChordPeer", 5000, R"({"rounds": 5})"));
  const Finished finished = run({"up", file});
  EXPECT_EQ(finished.status, 3);
  EXPECT_NE(finished.err.find("will not run"), std::string::npos) << finished.err;
  EXPECT_EQ(run({"up", file, "--only", "second"}).status, 2);
}

TEST_F(QuantasModes, CsvHasTheVariedParametersAndKeepsText) {
  json given = document("ExamplePeer", 2, R"({"id": "", "rounds": 2, "parameters": {"parameter1": [0, -1]}})");
  given["experiments"].push_back(given["experiments"][0]);
  given["experiments"][1].merge_patch(
      json::parse(R"({"id": "=1+1", "seed": 5, "parameters": {"parameter1": [0, 2]}})"));
  first_point("simulate", given);
  const std::string csv = read_text(path("out/sweep.csv"));
  EXPECT_TRUE(csv.starts_with("id,parameters/parameter1/1,seed,runs,")) << csv;
  EXPECT_NE(csv.find("\n,-1,1,1,"), std::string::npos) << csv;
  EXPECT_NE(csv.find("\n'=1+1,2,5,1,"), std::string::npos) << csv;
  EXPECT_EQ(run({"simulate", "--only", "1+1", saved(given)}).status, 0);
  EXPECT_EQ(result().at("points").size(), 1U);
}

using SshCommands = QuantasModes;

TEST_F(SshCommands, HostsAreNamesOrAddresses) {
  for (const char* host : {"localhost", "node-1.example.", "db_2", "127.0.0.1", "::1", "::1%lo"})
    EXPECT_TRUE(cluster::is_host_name(host)) << host;
  for (const char* host : {"", "a;b", "-v", "$(a)", "`a`", "a'b", "a..b", ".", "me@a", "a*", "::1;a", "::1%$a", "a:b"})
    EXPECT_FALSE(cluster::is_host_name(host)) << host;
}

TEST_F(SshCommands, RefusesABadHostAndQuotesPaths) {
  json given = json::parse(R"({"protocol": "raft", "n": 1, "t": 0, "deploy": {"hosts": ["localhost;true:7000"]}})");
  const Finished refused = run({"up", "--ssh", saved(given)});
  EXPECT_EQ(refused.status, 2);
  EXPECT_NE(refused.err.find("/deploy/hosts/0"), std::string::npos) << refused.err;
  EXPECT_FALSE(exists("out/cluster"));
  given["deploy"]["hosts"][0] = "[::1]:7000";
  const Finished printed = Program(folder_.path(), {"up", "--ssh", saved(given), "--out", path("it's $x")}).wait();
  EXPECT_NE(printed.out.find("scp '" + path("it") + "'\\''s $x/cluster/cluster.json' '[::1]:parley/'\n"),
            std::string::npos)
      << printed.out << printed.err;
}

}  // namespace
}  // namespace parley::cli
