// The fault plan of an experiment on real processes: signals and disks do what the simulator only says.
#include <csignal>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include "net/cluster/namespaces.hpp"
#include "support/error.hpp"
#include "support/sanitized.hpp"
#include "tests/cli/verb_fixture.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

class ClusterFaults : public VerbFixture {
 protected:
  std::string write(const json& document) const { return folder_.write("experiment.json", document.dump()).string(); }
};

json three_servers() {
  return json::parse(R"json({
    "protocol": "raft", "n": 3, "t": 1,
    "parameters": {"clients": 1, "operations": 60, "think_ticks": 8, "snapshot_entries": 10,
                   "election_ticks_min": 60, "election_ticks_max": 120, "heartbeat_ticks": 20, "retry_ticks": 100},
    "network": {"scheduler": "events", "latency": 1},
    "faults": {
      "pauses": [{"process": 0, "from_tick": 100, "until_tick": 300},
                 {"process": 1, "from_tick": 350, "until_tick": 500, "by": "full_disk"}],
      "crashes": [{"process": 2, "at_tick": 600, "restart_at_tick": 700, "by": "torn_write"},
                  {"process": 1, "at_tick": 750, "restart_at_tick": 850, "by": "sync_error"}]},
    "deploy": {"tick_ms": 1, "seconds": 60},
    "runs": 1, "max_ticks": 100000
  })json");
}

// The merged trace replays state by state, so nothing was invented or lost that had been promised.
TEST_F(ClusterFaults, OnePlanRunsInTheSimulatorAndOnProcesses) {
  const std::string file = write(three_servers());
  EXPECT_EQ(run({"simulate", file}).status, 0);
  const Finished finished = run({"up", file});
  EXPECT_EQ(finished.status, 0) << finished.out << finished.err;
  EXPECT_EQ(result().at("metrics").at("operations"), 60);
  EXPECT_EQ(result().at("metrics").at("kills"), 2) << "each by its disk";
  EXPECT_EQ(run({"conform", path("out/up.trace.jsonl"), "--model", source_dir() + "/models/raft_election.ta"}).status,
            0);
}

// What is left of the time goes to judging.
TEST_F(ClusterFaults, AnEndlessClusterEndsWithinItsTimeout) {
  json document = three_servers();
  document["parameters"]["operations"] = 1'000'000;
  document["parameters"]["think_ticks"] = 0;
  document["faults"] = json::object();
  const Finished finished = run({"up", write(document), "--timeout", kIsSanitized ? "15" : "2"});
  EXPECT_EQ(finished.status, 3) << finished.out << finished.err;
  EXPECT_GT(result().at("metrics").at("operations"), 0);
  EXPECT_LT(std::filesystem::file_size(path("out/up.trace.jsonl")), std::uintmax_t{64} << 20);
}

TEST_F(ClusterFaults, ATraceThatIsFullIsSaidToBe) {
  // Both traces fill quickly, and often at the same message, so that neither shows a gap in the other.
  json document{{"protocol", "alternating_bit"}, {"n", 2}, {"t", 0}, {"parameters", {{"messages", 1'000'000}}}};
  document["deploy"] = {{"tick_ms", 1}, {"seconds", kIsSanitized ? 60 : 10}, {"trace_mib", 1}};
  const Finished finished = run({"up", write(document)});
  EXPECT_EQ(finished.status, 3) << finished.out << finished.err;
  EXPECT_NE(finished.out.find("/deploy/trace_mib"), std::string::npos) << finished.out;
}

bool has_namespace(pid_t owner) {
  return std::filesystem::exists("/var/run/netns/parley-" + std::to_string(owner));
}

// Ends, or stops, by `signal` while it has namespaces.
pid_t fork_owner(int signal, int& status) {
  const pid_t owner = fork();
  if (owner == 0) {
    try {
      const cluster::Namespaces own(2);
      raise(signal);
    } catch (const EnvironmentError&) {
    }
    _exit(0);
  }
  waitpid(owner, &status, WUNTRACED);
  return owner;
}

TEST(ClusterNamespaces, ThoseOfAKilledOwnerGoWithTheNextCluster) {
  int status = 0;
  const pid_t killed = fork_owner(SIGKILL, status);
  if (!WIFSIGNALED(status)) GTEST_SKIP() << "no network namespaces here";
  EXPECT_TRUE(has_namespace(killed));
  const pid_t living = fork_owner(SIGSTOP, status);
  EXPECT_FALSE(has_namespace(killed));
  { const cluster::Namespaces next(1); }
  EXPECT_TRUE(has_namespace(living));
  kill(living, SIGCONT);
  waitpid(living, &status, 0);
  EXPECT_FALSE(has_namespace(living));
}

}  // namespace
}  // namespace parley::cli
