// Nodes that use the deterministic extension, through the Python module and the examples.
#include <fmt/format.h>

#include "tests/cli/foreign/fixture.hpp"

namespace parley::cli {
namespace {

class VirtualTime : public ForeignTest {
 protected:
  static constexpr const char* kGossip = "examples/python/broadcast.py";
  static constexpr const char* kRaft = "examples/python/raft.py";

  void expect_exact_replay(const std::string& bin, const std::string& property) const {
    EXPECT_EQ(verdict(property), "violated");
    EXPECT_LT(metric("shrunk_events"), metric("recorded_events"));
    expect(replay(bin), 1);
    EXPECT_EQ(verdict(property), "violated");
    EXPECT_EQ(verdict("replay"), "absent");
  }
};

TEST_F(VirtualTime, TheStarterHolds) {
  expect(run({"new", path("mine"), "--language", "python"}), 0, "--bin ./node.py");
  expect(attack(path("mine/node.py"), "-w broadcast --nemesis partition,duplicate,kill --budget 20"), 0);
  EXPECT_EQ(verdict("convergence"), "holds");
  EXPECT_EQ(verdict("agreement"), "absent");
  EXPECT_GT(metric("restarts"), 0);
  EXPECT_GT(metric("steps_compared"), 0);
  expect(run({"new", path("mine"), "--language", "python"}), 2, "exists already");
}

TEST_F(VirtualTime, RaftHolds) {
  expect(attack(patched(kRaft), "-w lin-kv --nemesis partition,duplicate,kill --budget 40"), 0);
  EXPECT_EQ(verdict("agreement"), "holds");
  EXPECT_EQ(verdict("linearizability"), "holds");
}

TEST_F(VirtualTime, ARaftBugIsShrunkAndReplayed) {
  const std::string bin = patched(kRaft, " and is_up_to_date:", ":");
  expect(attack(bin, "-w lin-kv --nemesis partition --budget 2000"), 1, "but an earlier claim says");
  expect_exact_replay(bin, "agreement");
  expect(replay(patched(kRaft)), 1, "diverges");
}

TEST_F(VirtualTime, ATraceWithRunWideMessageIdsStillReplays) {
  const std::string file = source_dir() + "/tests/cli/foreign/data/run_wide_ids.trace.jsonl";
  const std::string bin = patched(kGossip, "self.messages.update(messages)",
                                  "assert len(self.messages) < 1; self.messages.update(messages)");
  expect(run(command({"replay", file, "--bin", bin}, "")), 1, "AssertionError");
  EXPECT_EQ(verdict("replay"), "absent");
}

TEST_F(VirtualTime, AnExceptionIsAFinding) {
  const std::string bin = patched(kGossip, "self.messages.update(messages)",
                                  "assert len(self.messages) < 1; self.messages.update(messages)");
  expect(attack(bin, "-w broadcast --node-count 1 --budget 50"), 1, "AssertionError");
  expect_exact_replay(bin, "handlers_return");
}

TEST_F(VirtualTime, AByzantineNodeLiesInWellFormedMessages) {
  const std::string bin = patched(kGossip);
  expect(attack(bin, "-w broadcast --nemesis twins,mutate --concurrency 1 --rate 10 --budget 200"), 1,
         "was never added");
  expect_exact_replay(bin, "validity");
}

TEST_F(VirtualTime, LibraftServesRequests) {
  const std::filesystem::path bin = std::filesystem::path(PARLEY_PROGRAM).replace_filename("libraft_node");
  if (!exists(bin)) GTEST_SKIP() << "needs libraft 0.15.0";
  const Finished finished = attack(bin, "-w lin-kv --nemesis partition,kill --budget 1");
  expect(finished, 0);
  EXPECT_EQ(verdict("agreement"), "holds");
}

TEST_F(VirtualTime, LibraftAcknowledgesAnEntryThatItLacks) {
  const std::filesystem::path bin = std::filesystem::path(PARLEY_PROGRAM).replace_filename("libraft_node");
  if (!exists(bin)) GTEST_SKIP() << "needs libraft 0.15.0";
  expect(attack(bin, "--arg acks -w lin-kv --nemesis partition,duplicate,kill --budget 1000"), 1, " in term ");
  EXPECT_LT(metric("shrunk_events"), metric("recorded_events"));
  expect(replay(bin, "--arg acks"), 1);
  EXPECT_EQ(verdict("agreement"), "violated");
  EXPECT_EQ(verdict("replay"), "absent");
}

TEST_F(VirtualTime, LibraftCommitsAnEntryOfAnEarlierTerm) {
  const std::filesystem::path bin = std::filesystem::path(PARLEY_PROGRAM).replace_filename("libraft_node");
  if (!exists(bin)) GTEST_SKIP() << "needs libraft 0.15.0";
  expect(attack(bin, "--arg mend --arg commits --nemesis partition --budget 1000"), 1, "what the leader of term");
}

TEST_F(VirtualTime, TheLibraftAdapterDeletesEntriesBehindAGap) {
  const std::filesystem::path bin = std::filesystem::path(PARLEY_PROGRAM).replace_filename("libraft_node");
  if (!exists(bin)) GTEST_SKIP() << "needs libraft 0.15.0";
  const auto writes_of_start = [&](const nlohmann::json& storage) {
    const nlohmann::json start{
        {"type", "start"}, {"node_id", "n0"}, {"node_ids", {"n0", "n1", "n2"}}, {"seed", 1}, {"storage", storage}};
    folder_.write("in", nlohmann::json{{"src", "parley"}, {"now", 0}, {"body", start}}.dump() + "\n");
    const std::string line = fmt::format("'{}' <'{}' >'{}'", bin.string(), path("in"), path("done"));
    EXPECT_EQ(std::system(line.c_str()), 0);  // NOLINT(concurrency-mt-unsafe): tests run one at a time
    return nlohmann::json::parse(read_text(path("done")))["body"]["writes"];
  };
  nlohmann::json storage = writes_of_start(nlohmann::json::object());
  storage["log/2"] = storage["log/4"] = storage["log/10"] = storage["log/1"];
  EXPECT_EQ(writes_of_start(storage), nlohmann::json::parse(R"({"log/4": null, "log/10": null})"));
}

// The Python module prints a step's claims before its writes.
TEST_F(VirtualTime, NoCrashPartsAClaimFromTheWritesOfItsStep) {
  const std::string bin = patched(kGossip, "self.messages.update(messages)",
                                  "self.claim(str(len(self.messages)), messages); self.messages.update(messages)");
  expect(attack(bin, "-w broadcast --node-count 1 --nemesis kill --budget 40"), 0);
  EXPECT_EQ(verdict("agreement"), "holds");
}

TEST_F(VirtualTime, NondeterminismIsReported) {
  for (const char* source : {"__import__('time').time_ns()", "__import__('os').getpid()"})
    expect(attack(patched(kGossip, R"("type": "gossip",)", std::string(R"("type": "gossip", "at": )") + source + ","),
                  "-w broadcast --node-count 2 --budget 5"),
           2, "is not deterministic");
}

TEST_F(VirtualTime, AWrongEndOfStepIsReported) {
  expect(attack(patched(kGossip, "RETRY_MS = 200", "RETRY_MS = -1"), "-w broadcast --node-count 1"), 2,
         "node n0 ended a step with");
}

}  // namespace
}  // namespace parley::cli
