// What release 0.1.0 wrote keeps working. Everything in stored/data/0.1.0 comes from that release and must never be
// regenerated. stored.tar.xz holds traces, counterexamples, a history, a search checkpoint, and cluster folders with
// logs and throwaway keys.
#include <nlohmann/json.hpp>

#include "deploy/cluster/cluster_folder.hpp"
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class Released : public ScriptFixture {
 protected:
  void SetUp() override {
    expect_status(0,
                  "cp -r \"$SOURCE\"/tests/stored/data/0.1.0/* . && cmake -E tar xf stored.tar.xz &&"
                  " chmod 600 clusters/*/keys/*");
  }

  // The recorded ports may be taken by now.
  void use_free_ports(const std::string& cluster) const {
    const std::string file = "clusters/" + cluster + "/cluster.json";
    nlohmann::json document = nlohmann::json::parse(read_text(folder_.path() / file));
    std::size_t node = 0;
    for (const tcp::Address& address : deploy::loopback_addresses(static_cast<std::uint32_t>(document["nodes"].size())))
      document["nodes"][node++]["address"] = tcp::to_text(address);
    folder_.write(file, document.dump());
  }

  // The two words of each line.
  std::vector<std::pair<std::string, std::string>> rows_of(const std::string& file) const {
    std::ifstream in(folder_.path() / file);
    std::vector<std::pair<std::string, std::string>> rows;
    for (std::string first, second; in >> first >> second;) rows.emplace_back(first, second);
    EXPECT_GT(rows.size(), 5U);
    return rows;
  }
};

TEST_F(Released, TracesReplayToTheSameVerdicts) {
  for (const auto& [status, file] : rows_of("statuses.txt"))
    expect_status(std::stoi(status), "parley replay --quiet " + file);
}

TEST_F(Released, ASeedGivesTheSameRuns) {
  for (const auto& [protocol, hash] : rows_of("trace_hashes.txt")) {
    if (protocol == "raft") continue;  // its leaders have since got the timer of CheckQuorum
    expect_output(0, "parley simulate --runs 5 \"$SOURCE/examples/" + protocol + ".json\"", hash);
  }
}

// This trace comes from the protocol folders of that release, compiled with --source.
TEST_F(Released, ALateRefusalWithAnEmptyLogReplays) {
  expect_status(0, R"(
      cmake -E tar xf "$SOURCE"/tests/stored/data/0.1.0-handlers/traces.tar.xz
      parley replay --quiet late_refusal.trace.jsonl)");
}

TEST_F(Released, AHistoryIsChecked) {
  expect_output(0, "parley load --judge history.jsonl", "holds");
}

TEST_F(Released, ASearchResumesOnceItsCheckpointIsAdopted) {
  const std::string resume = "parley explore search.json --checkpoint search.checkpoint --json result.json";
  expect_output(2, resume, "--adopt-checkpoint");
  expect_output(0, resume + " --adopt-checkpoint", "warning: adopting");
  const nlohmann::json metrics = nlohmann::json::parse(read_text(folder_.path() / "result.json")).at("metrics");
  EXPECT_GT(metrics.at("resumed_at"), 0);
  EXPECT_EQ(metrics.at("states"), 161450);
  EXPECT_EQ(metrics.at("transitions"), 1181391);
}

// The restarted nodes append to their traces, and replay compares them with the reference interpreter.
TEST_F(Released, NodesContinueFromTheirLogs) {
  for (const std::string protocol : {"raft", "pbft", "hotstuff"}) {
    use_free_ports(protocol);
    expect_status(0, "cd clusters/" + protocol + R"(
      ls keys | cut -d . -f 1 | xargs -P 0 -I{} parley node --cluster cluster.json --id {} --out . --seconds 2 --quiet
      grep -q restart node-0.trace.jsonl
      parley replay --quiet node-*.trace.jsonl)");
  }
}

// One key was written before the logs' snapshots and one after.
TEST_F(Released, AStoreKeepsItsValues) {
  use_free_ports("store");
  const std::string port = std::to_string(deploy::loopback_addresses(1).front().port);
  expect_output(0, "port=" + port + R"(
      cd clusters/store
      trap 'kill $(jobs -p); wait' EXIT
      for id in 0 1 2; do parley node --cluster cluster.json --id $id --out . --seconds 60 --no-trace --quiet & done
      parley gateway --cluster cluster.json --lines 127.0.0.1:$port --out . --seconds 60 >gateway.log &
      timeout 60 bash -c 'until grep -qs lines gateway.log; do sleep 0.05; done'
      exec 3<>/dev/tcp/127.0.0.1/$port
      printf 'GET before\nGET after\n' >&3
      head -n 2 <&3)",
                "VALUE snapshot\nVALUE log\n");
}

}  // namespace
}  // namespace parley::cli
