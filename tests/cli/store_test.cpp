// The verbs that use a replicated store: programs outside get what they ask for, load is measured, histories are
// judged.
#include <algorithm>
#include <sstream>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "deploy/cluster/cluster_folder.hpp"
#include "experiment/result.hpp"
#include "tests/cli/verb_fixture.hpp"
#include "tests/source_dir.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::cli {
namespace {

class StoreVerbs : public VerbFixture {
 protected:
  static std::string example(const std::string& name) { return source_dir() + "/examples/" + name; }
  std::string verdict_of(const std::string& property) const {
    const nlohmann::json found = result();
    for (const auto& verdict : found.at("verdicts"))
      if (verdict.at("property") == property) return verdict.at("verdict");
    return "none";
  }
  std::string file(const std::string& name, const std::string& text) const {
    experiment::write_text(path(name), text);
    return path(name);
  }
};

// All that the server says until it closes the connection.
std::string ask_http(std::uint16_t port, const std::string& head, const std::string& body) {
  boost::asio::io_context io;
  boost::asio::ip::tcp::socket socket(io);
  socket.connect({boost::asio::ip::address_v4::loopback(), port});
  std::ostringstream request;
  request << head << " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: " << body.size()
          << "\r\n\r\n"
          << body;
  boost::asio::write(socket, boost::asio::buffer(request.str()));
  std::string answer;
  boost::system::error_code end;
  boost::asio::read(socket, boost::asio::dynamic_buffer(answer), end);
  return answer;
}

TEST_F(StoreVerbs, GatewayServesProgramsAndItsRunIsRight) {
  const std::uint16_t port = deploy::loopback_addresses(1).front().port;
  Program gateway(folder_.path(), words({"gateway", example("store.json"), "--traces", "--http",
                                         "127.0.0.1:" + std::to_string(port), "--set", "parameters/clients=2"}));
  ASSERT_TRUE(wait_until([&] { return read_text(path("stdout.txt")).find("/kv/KEY") != std::string::npos; }));
  EXPECT_TRUE(ask_http(port, "PUT /kv/colour", R"({"value": "red"})").starts_with("HTTP/1.1 200"));
  EXPECT_TRUE(ask_http(port, "GET /kv/colour", "").ends_with("{\"key\":\"colour\",\"value\":\"red\"}\n"));
  gateway.send_signal(SIGTERM);
  const Finished finished = gateway.wait();
  EXPECT_EQ(finished.status, 0) << finished.out << finished.err;
  EXPECT_EQ(result().at("metrics").at("answers"), 2);
  EXPECT_EQ(verdict_of("linearizability"), "holds");
  EXPECT_EQ(verdict_of("response"), "holds");
}

// The node that runs as process `id` in `folder`.
pid_t find_node(const std::string& folder, const std::string& id) {
  const std::string words = std::string("--id") + '\0' + id + '\0' + "--out" + '\0' + folder + '\0';
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    const std::string name = entry.path().filename().string();
    if (name.find_first_not_of("0123456789") != std::string::npos) continue;
    if (read_text(entry.path() / "cmdline").find(words) != std::string::npos) return std::stoi(name);
  }
  return 0;
}

TEST_F(StoreVerbs, AGatewayServesOnWithTheServersThatAreLeft) {
  const std::uint16_t port = deploy::loopback_addresses(1).front().port;
  Program gateway(folder_.path(), words({"gateway", example("store.json"), "--http",
                                         "127.0.0.1:" + std::to_string(port), "--set", "parameters/clients=2"}));
  ASSERT_TRUE(wait_until([&] { return read_text(path("stdout.txt")).find("/kv/KEY") != std::string::npos; }));
  EXPECT_TRUE(ask_http(port, "PUT /kv/colour", R"({"value": "red"})").starts_with("HTTP/1.1 200"));
  const pid_t server = find_node(path("out/gateway"), "0");
  ASSERT_GT(server, 0);
  kill(server, SIGKILL);
  ASSERT_TRUE(wait_until([&] { return read_text(path("stderr.txt")).find("the others go on") != std::string::npos; }));
  EXPECT_TRUE(ask_http(port, "GET /kv/colour", "").ends_with("{\"key\":\"colour\",\"value\":\"red\"}\n"));
  gateway.send_signal(SIGTERM);
  EXPECT_EQ(gateway.wait().status, 0);
}

TEST_F(StoreVerbs, LoadMeasuresAndJudges) {
  for (const std::string experiment : {"store.json", "pbft.json", "hotstuff.json"}) {
    const Finished finished = run({"load", example(experiment), "--sessions", "3", "--seconds", "0.5", "--warm-up", "0",
                                   "--keys", "5", "--history", path("history.jsonl")});
    EXPECT_EQ(finished.status, 0) << finished.out << finished.err;
    const nlohmann::json metrics = result().at("metrics");
    EXPECT_GT(metrics.at("operations"), 0) << experiment;
    // Those under way at the end are not in the rate, and these are all where an election takes the whole time.
    EXPECT_NEAR(metrics.at("operations_per_second").get<double>() * 0.5, metrics.at("operations").get<double>(), 3.5);
    EXPECT_GE(metrics.at("latency_ms_p99"), metrics.at("latency_ms_p50"));
    EXPECT_EQ(verdict_of("linearizability"), "holds");
    EXPECT_EQ(run({"load", "--judge", path("history.jsonl")}).status, 0);
  }
}

TEST_F(StoreVerbs, LoadWithTracesGivesEachPropertyOneVerdict) {
  run({"load", example("store.json"), "--traces", "--seconds", "0.5", "--warm-up", "0", "--rate", "20"});
  const nlohmann::json verdicts = result().at("verdicts");
  for (const char* property : {"answers", "linearizability", "election_safety"}) {
    const auto is_of_it = [&](const nlohmann::json& one) { return one.at("property") == property; };
    EXPECT_EQ(std::count_if(verdicts.begin(), verdicts.end(), is_of_it), 1) << property;
  }
}

TEST_F(StoreVerbs, TheTracesOfALoadGeneratorReplay) {
  for (const std::string experiment : {"store.json", "pbft.json", "hotstuff.json"}) {
    const Finished finished =
        run({"load", example(experiment), "--traces", "--seconds", "1", "--warm-up", "0", "--set", "load/rate=50"});
    EXPECT_EQ(finished.out.find("violated"), std::string::npos) << finished.out;
    EXPECT_EQ(verdict_of("state_machine_safety"), "holds") << finished.out << finished.err;
    EXPECT_EQ(verdict_of("linearizability"), "holds") << experiment;
  }
}

// With these ticks, followers hear of the last commit up to 250 ms after its answer. The pause never comes.
TEST_F(StoreVerbs, ATracedLoadLetsTheFollowersCatchUp) {
  for (const char* setting : {"seed=1", "load/keys=10"}) {
    const Finished finished =
        run({"load", example("store.json"), "--traces", "--seconds", "3", "--warm-up", "0", "--mix", "0:1:0", "--set",
             "deploy/tick_ms=5", "--set", setting, "--set",
             R"(faults={"pauses": [{"process": 0, "from_tick": 60000, "until_tick": 61000}]})"});
    EXPECT_EQ(verdict_of("convergence"), "holds") << finished.out << finished.err;
  }
}

TEST_F(StoreVerbs, ALeaderThatIsKilledForGoodNeedNotConverge) {
  const std::string kill = R"(deploy/kills=[{"on_output": "LeaderElected"}])";
  for (const char* setting : {"seed=1", "load/keys=10"}) {
    const Finished finished = run({"load", example("store.json"), "--traces", "--seconds", "3", "--warm-up", "0",
                                   "--rate", "20", "--set", kill, "--set", setting});
    EXPECT_EQ(verdict_of("convergence"), "holds") << finished.out << finished.err;
  }
  const Finished up = run({"up", example("store.json"), "--set", kill, "--set", "parameters/operations=2"});
  EXPECT_EQ(up.status, 0) << up.out << up.err;
  EXPECT_EQ(result().at("metrics").at("kills"), 1);
  EXPECT_EQ(run({"replay", path("out/up.trace.jsonl")}).status, 0);
}

TEST_F(StoreVerbs, ALeaderThatIsToRestartMustConverge) {
  run({"load", example("store.json"), "--traces", "--seconds", "3", "--warm-up", "0", "--rate", "20", "--set",
       R"(deploy/kills=[{"on_output": "LeaderElected", "restart_after_ms": 600000}])"});
  EXPECT_EQ(verdict_of("convergence"), "unknown");
}

TEST_F(StoreVerbs, AKilledJoinerOrClientCountsAsCrashed) {
  for (const std::string output : {"LeaderElected", "Responded"}) {
    const std::string experiment = file("kill.json", R"({"protocol": "raft", "n": 3, "t": 1,
      "parameters": {"operations": 50}, "joins": [{"from": 0, "to": 2, "at_tick": 5}], "deploy": {"tick_ms": 1}})");
    const Finished up = run({"up", experiment, "--set", R"(deploy/kills=[{"on_output": ")" + output + R"("}])"});
    EXPECT_EQ(up.status, 0) << up.out << up.err;
  }
}

TEST_F(StoreVerbs, AKillBeyondTheResilienceIsOutOfTheModelsScope) {
  run({"up", example("bracha.json"), "--set", "faults={}", "--set", "t=0", "--set",
       R"(deploy/kills=[{"on_output": "BroadcastDelivered"}])"});
  const Finished conform = run({"conform", path("out/up.trace.jsonl")});
  EXPECT_EQ(conform.status, 1) << conform.err;
  EXPECT_NE(conform.out.find("more than t = 0 processes are faulty"), std::string::npos) << conform.out;
}

TEST_F(StoreVerbs, UpFindsWhatTheReplayOfItsTraceFinds) {
  const std::string split = file("split.json", R"({"protocol": "raft", "n": 3, "t": 1,
    "parameters": {"clients": 2, "operations": 4, "vote_quorum": 1, "commit_quorum": 1},
    "network": {"partitions": [{"from_tick": 0, "until_tick": 60000, "groups": [[0, 3], [1, 2, 4]]}]},
    "deploy": {"tick_ms": 1, "seconds": 3, "shape": true}})");
  EXPECT_EQ(run({"up", split}).status, 1);
  const nlohmann::json verdicts = result().at("verdicts");
  run({"replay", path("out/up.trace.jsonl")});
  for (const nlohmann::json& one : verdicts)
    EXPECT_EQ(verdict_of(one.at("property")) == "violated", one.at("verdict") == "violated") << one;
}

TEST(RepeatedVerdicts, TheGravestStaysInEitherOrder) {
  const std::array rising{Verdict::kHolds, Verdict::kUnknown, Verdict::kViolated};
  for (std::size_t first = 0; first < rising.size(); ++first) {
    for (std::size_t second = 0; second < rising.size(); ++second) {
      VerbResult merged;
      merged.verdicts = {{"p", rising[first], 1, "a"}, {"q", Verdict::kHolds}, {"p", rising[second], 2, "b"}};
      experiment::merge_repeated_verdicts(merged);
      ASSERT_EQ(merged.verdicts.size(), 2U);
      EXPECT_EQ(merged.verdicts[0].verdict, rising[std::max(first, second)]);
      EXPECT_EQ(merged.verdicts[0].note, first == second ? "a; b" : first > second ? "a" : "b");
      EXPECT_EQ(merged.verdicts[0].seconds, 3);
    }
  }
}

constexpr const char* kStaleRead =
    R"({"client": 0, "call": "put", "key": "b", "value": "1", "asked": 1, "answered": 2, "done": true, "holds": "1"})"
    "\n"
    R"({"client": 0, "call": "put", "key": "a", "value": "1", "asked": 1, "answered": 2, "done": true, "holds": "1"})"
    "\n"
    R"({"client": 1, "call": "get", "key": "a", "asked": 3, "answered": 4, "done": true, "holds": ""})"
    "\n";

TEST_F(StoreVerbs, AStaleReadIsAViolationThatCanBeJudgedAgain) {
  EXPECT_EQ(run({"load", "--judge", file("history.jsonl", kStaleRead)}).status, 1);
  EXPECT_EQ(verdict_of("linearizability"), "violated");
  const std::string part = path("out/load-counterexample.history.jsonl");
  const std::string text = read_text(part);
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 2) << text;
  EXPECT_EQ(run({"load", "--judge", part}).status, 1);
}

// What a key held before anybody asked is what the first answers say, and the same for all.
TEST_F(StoreVerbs, AKeyMayHoldSomethingBefore) {
  const auto get = [](int asked, const std::string& holds) {
    return nlohmann::json{{"client", 0},           {"call", "get"}, {"key", "a"},    {"asked", asked},
                          {"answered", asked + 1}, {"done", true},  {"holds", holds}}
               .dump() +
           "\n";
  };
  const std::string put =
      R"({"client": 0, "call": "put", "key": "a", "value": "1", "asked": 5, "answered": 6, "done": true, "holds": "1"})"
      "\n";
  EXPECT_EQ(run({"load", "--judge", file("history.jsonl", get(1, "old") + put + get(7, "1"))}).status, 0);
  EXPECT_EQ(run({"load", "--judge", file("history.jsonl", get(1, "old") + get(3, "other"))}).status, 1);
  EXPECT_EQ(run({"load", "--judge", file("history.jsonl", get(1, "old") + put + get(7, "old"))}).status, 1);
}

TEST_F(StoreVerbs, AValueThatNobodyWroteIsAViolation) {
  const std::string put =
      R"({"client": 0, "call": "put", "key": "a", "value": "1", "asked": 5, "answered": 6, "done": true, "holds": "1"})"
      "\n";
  const std::string get =
      R"({"client": 0, "call": "get", "key": "a", "asked": 7, "answered": 8, "done": true, "holds": "theirs"})"
      "\n";
  const std::string emptied =
      R"({"client": 0, "call": "put", "key": "a", "value": "", "asked": 0, "answered": 0, "done": true, "holds": ""})"
      "\n";
  EXPECT_EQ(run({"load", "--judge", file("history.jsonl", put + get)}).status, 1);
  EXPECT_EQ(run({"load", "--judge", file("history.jsonl", emptied + put + get)}).status, 1);
}

// Servers of a gateway that uses one client; the others are for `load`, again and again.
TEST_F(StoreVerbs, ARunningStoreIsJudgedWithWhatItHolds) {
  const std::string lines = "127.0.0.1:" + std::to_string(deploy::loopback_addresses(1).front().port);
  std::filesystem::create_directory(path("servers"));
  const Program gateway(folder_.path() / "servers",
                        {"gateway", example("store.json"), "--id", "10", "--lines", lines, "--out", path("servers")});
  ASSERT_TRUE(
      wait_until([&] { return exists("servers/gateway/cluster.json") && exists("servers/gateway/keys/10.key"); }));
  Words load{"load",      "--cluster", path("servers/gateway/cluster.json"),
             "--id",      "3",         "--sessions",
             "2",         "--seconds", "0.5",
             "--warm-up", "0",         "--keys",
             "2"};
  for (int time = 0; time < 2; ++time) {
    const Finished finished = run(load);
    EXPECT_EQ(finished.status, 0) << finished.out << finished.err;
    EXPECT_EQ(verdict_of("linearizability"), "holds");
  }
  load[4] = "10";
  load[6] = "1";
  const Finished twice = run(load);
  EXPECT_EQ(twice.status, 2);
  EXPECT_NE(twice.err.find("another gateway or load runs client 10"), std::string::npos) << twice.err;
  load[4] = "3";
  load[6] = "2";
  std::filesystem::remove_all(path("out"));
  const Finished forgotten = run(load);
  EXPECT_EQ(forgotten.status, 0) << forgotten.out << forgotten.err;
  EXPECT_EQ(verdict_of("linearizability"), "holds");
}

// The answer of "2" came too soon for anything that was asked later to matter.
TEST_F(StoreVerbs, ACounterexampleIsTheShortestBeginning) {
  const std::string wrong =
      R"({"client": 0, "call": "put", "key": "a", "value": "", "asked": 0, "answered": 0, "done": true, "holds": ""})"
      "\n"
      R"({"client": 0, "call": "get", "key": "a", "asked": 1, "answered": 3, "done": true, "holds": "2"})"
      "\n"
      R"({"client": 1, "call": "put", "key": "a", "value": "1", "asked": 2, "answered": 5, "done": true, "holds": "1"})"
      "\n";
  const std::string later =
      R"({"client": 0, "call": "put", "key": "a", "value": "2", "asked": 4, "answered": 6, "done": true, "holds": "2"})"
      "\n";
  EXPECT_EQ(run({"load", "--judge", file("history.jsonl", wrong + later)}).status, 1);
  const std::string text = read_text(path("out/load-counterexample.history.jsonl"));
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 3) << text;
  EXPECT_EQ(text.find("\"answered\":5"), std::string::npos) << text;  // not yet
}

// Concurrent compare-and-sets between all pairs of values, two of which lead to a dead end: no order exists, and the
// search cannot tell early.
TEST_F(StoreVerbs, JudgingEndsWithTheTime) {
  std::string history;
  for (int from = 0; from < 9; ++from)
    for (int to = 0; to < (from < 2 ? 10 : 9); ++to) {
      nlohmann::json cas{{"client", 0}, {"call", "cas"}, {"key", "a"}, {"asked", 1}, {"answered", 9}, {"done", true}};
      cas.update({{"expected", std::to_string(from)}, {"value", std::to_string(to)}});
      history += cas.dump() + "\n";
    }
  const Finished finished = run({"load", "--judge", file("history.jsonl", history), "--timeout", "0.1"});
  EXPECT_EQ(finished.status, 3);
  EXPECT_NE(finished.out.find("stopped before the check finished"), std::string::npos) << finished.out;
}

TEST_F(StoreVerbs, WhatCannotServeIsRefusedInOneLine) {
  const auto refused = [&](const Words& given, const std::string& why) {
    const Finished finished = run(given);
    EXPECT_EQ(finished.status, 2) << finished.out;
    EXPECT_EQ(std::count(finished.err.begin(), finished.err.end(), '\n'), 1) << finished.err;
    EXPECT_NE(finished.err.find(why), std::string::npos) << finished.err;
  };
  refused({"gateway", example("store.json")}, "expected --http HOST:PORT");
  refused({"gateway", example("bracha.json"), "--lines", "127.0.0.1:1"}, "/protocol: expected a replicated store");
  refused({"load", example("store.json"), "--mix", "1:2"}, "expected shares GET:SET:CAS");
  refused({"load", example("store.json"), "--value-bytes", "5000"}, "expected at least the 5000 bytes of a value");
  refused({"load", example("store.json"), "--set", "parameters/think_ticks=0"}, "/parameters/think_ticks");
  refused({"load", "--judge", file("bad.jsonl", "{\"client\": 0}\n")}, "bad.jsonl: line 1");
  refused({"load", "--judge", path("none.jsonl")}, "none.jsonl");
  refused({"load", example("store.json"), "--history", path("no/folder.jsonl")}, "cannot write");
}

}  // namespace
}  // namespace parley::cli
