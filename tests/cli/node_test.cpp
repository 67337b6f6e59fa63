// One process of a cluster as operators meet it: what it refuses, and what it logs.
#include <algorithm>
#include <filesystem>
#include <sstream>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "deploy/cluster/cluster_folder.hpp"
#include "experiment/result.hpp"
#include "net/tcp/identity.hpp"
#include "tests/cli/verb_fixture.hpp"

namespace parley::cli {
namespace {

class NodeVerb : public VerbFixture {
 protected:
  // Of two Raft servers, the first here, the second nowhere.
  void write_cluster(const std::string& own_address) {
    nlohmann::json cluster{{"cluster", "test"}, {"protocol", "raft"}, {"parameters", {{"t", 0}, {"clients", 0}}}};
    for (const std::string& address : {own_address, tcp::to_text(deploy::loopback_addresses(1).front())}) {
      const tcp::Identity identity = tcp::Identity::generate();
      const std::string key = std::to_string(cluster["nodes"].size()) + ".key";
      std::filesystem::remove(path(key));
      identity.save(path(key));
      cluster["nodes"].push_back({{"address", address}, {"public_key", tcp::to_text(identity.public_key())}});
    }
    experiment::write_text(path("cluster.json"), cluster.dump());
  }
  Finished run_node(const std::string& key, const Words& more, const std::string& seconds = "1") const {
    Words given{"node", "--cluster", path("cluster.json"), "--id", "0", "--key", path(key), "--seconds", seconds};
    given.insert(given.end(), more.begin(), more.end());
    return run(given);
  }
  void expect_refusal(const std::string& key, const std::string& why) const {
    const Finished finished = run_node(key, {});
    EXPECT_EQ(finished.status, 2) << finished.out;
    EXPECT_EQ(std::count(finished.err.begin(), finished.err.end(), '\n'), 1) << finished.err;
    EXPECT_NE(finished.err.find(why), std::string::npos) << finished.err;
  }
};

TEST_F(NodeVerb, RefusesWhatItCannotServeInOneLine) {
  write_cluster("127.0.0.1:17019");
  expect_refusal("1.key", "expected the key of process 0");
  expect_refusal("none.key", "none.key");
  boost::asio::io_context io;
  const boost::asio::ip::tcp::acceptor taken(io, {boost::asio::ip::address_v4::loopback(), 0}, false);
  write_cluster("127.0.0.1:" + std::to_string(taken.local_endpoint().port()));
  expect_refusal("0.key", "choose a free port");
  write_cluster("192.0.2.1:17019");
  expect_refusal("0.key", "this host has no such address");
  write_cluster("no-such-host.invalid:17019");
  expect_refusal("0.key", "expected the name or an address of this host");
}

TEST_F(NodeVerb, NamesAFolderThatCannotBeMade) {
  write_cluster("127.0.0.1:17019");
  const Finished finished = Program(folder_.path(), {"node", "--cluster", path("cluster.json"), "--id", "0", "--key",
                                                     path("0.key"), "--out", "/proc/none"})
                                .wait();
  EXPECT_EQ(finished.status, 2);
  EXPECT_TRUE(finished.err.starts_with("parley: cannot ")) << finished.err;
  EXPECT_NE(finished.err.find("/proc/none"), std::string::npos) << finished.err;
}

TEST_F(NodeVerb, NamesPlacesOfTheClusterFile) {
  const auto changed = [&](const nlohmann::json& t) {
    write_cluster("127.0.0.1:17019");
    nlohmann::json cluster = nlohmann::json::parse(read_text(path("cluster.json")));
    cluster["parameters"]["t"] = t;
    experiment::write_text(path("cluster.json"), cluster.dump());
  };
  changed("1");
  expect_refusal("0.key", "cluster.json: /parameters/t: expected");
  changed(1);
  expect_refusal("0.key", "cluster.json: /nodes: ");
}

// Whoever forgot its votes may vote twice.
TEST_F(NodeVerb, DoesNotStartWhereOnlyItsLogIsGone) {
  write_cluster(tcp::to_text(deploy::loopback_addresses(1).front()));
  EXPECT_NE(run_node("0.key", {}).err.find("warning node 0 empty_log do="), std::string::npos);
  std::filesystem::remove_all(path("out/data-0"));
  expect_refusal("0.key", "expected the log of a process that ran before and left node-0.trace.jsonl");
  expect_refusal("0.key", "A lost log");
}

// A peer that cannot be reached is no reason to end: it is counted, and told. So is what only `up` can carry out.
TEST_F(NodeVerb, LogsWhatHappensAsJsonLines) {
  write_cluster(tcp::to_text(deploy::loopback_addresses(1).front()));
  nlohmann::json cluster = nlohmann::json::parse(read_text(path("cluster.json")));
  cluster["faults"]["pauses"] = nlohmann::json::parse(R"([{"process": 1, "from_tick": 1, "until_tick": 2}])");
  experiment::write_text(path("cluster.json"), cluster.dump());
  const Finished finished = run_node("0.key", {"--log-level", "info", "--log-format", "json", "--quiet"}, "3");
  EXPECT_EQ(finished.status, 0) << finished.err;
  std::istringstream lines(finished.err);
  std::string events;
  nlohmann::json peer_down;
  for (std::string line; std::getline(lines, line);) {
    const nlohmann::json event = nlohmann::json::parse(line, nullptr, false);
    ASSERT_TRUE(event.is_object()) << line;
    EXPECT_EQ(event.at("node"), 0);
    EXPECT_TRUE(event.at("time").get<std::string>().ends_with("Z"));
    if (event.at("event") == "peer_down") peer_down = event;
    events += event.at("event").get<std::string>() + event.value("reason", "") + " ";
  }
  EXPECT_TRUE(
      events.starts_with("plan_ignoredonly parley up injects the crashes and pauses in /faults started empty_log "))
      << events;
  ASSERT_TRUE(peer_down.is_object()) << events;
  EXPECT_EQ(peer_down.at("peer"), 1);
  EXPECT_EQ(peer_down.at("reason"), "unreachable");
  EXPECT_TRUE(peer_down.at("address").get<std::string>().starts_with("127.0.0.1:"));
  EXPECT_TRUE(peer_down.at("do").get<std::string>().starts_with("check that it runs"));
  EXPECT_TRUE(events.ends_with("stopping ")) << events;
  const Finished quiet = run_node("0.key", {"--log-level", "off"});
  EXPECT_EQ(quiet.err, "");
}

}  // namespace
}  // namespace parley::cli
