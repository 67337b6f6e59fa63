// What operators of a cluster stumbled over: traces that end early, ports in use, stores that wait to be asked.
#include <algorithm>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "deploy/cluster/cluster_folder.hpp"
#include "experiment/result.hpp"
#include "tests/cli/verb_fixture.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {
namespace {

class Operators : public VerbFixture {
 protected:
  static std::string example(const std::string& name) { return source_dir() + "/examples/" + name; }
  nlohmann::json verdict_of(const std::string& property) const {
    const nlohmann::json found = result();
    for (const auto& verdict : found.at("verdicts"))
      if (verdict.at("property") == property) return verdict.at("verdict");
    return "none";
  }
};

// As a full disk or a kill leaves it: half a line at its end, and nothing of what came later.
TEST_F(Operators, TheBeginningOfARunIsJudgedWhereATraceEndsEarly) {
  ASSERT_EQ(run({"up", example("bracha.json"), "--set", "faults={}"}).status, 0);
  Words traces;
  for (const auto& entry : std::filesystem::directory_iterator(path("out/up")))
    if (entry.path().string().ends_with(".trace.jsonl")) traces.push_back(entry.path());
  ASSERT_GE(traces.size(), 4U);
  std::sort(traces.begin(), traces.end());
  const Finished twice = run({"replay", traces[0], traces[0]});
  EXPECT_EQ(twice.status, 2) << twice.out;
  EXPECT_NE(twice.err.find("both are of process 0"), std::string::npos) << twice.err;
  const std::string whole = read_text(traces[1]);
  const std::size_t second_step = whole.find('\n', whole.find('\n') + 1);
  experiment::write_text(traces[1], whole.substr(0, second_step + 20));
  Words conform{"conform"};
  conform.insert(conform.end(), traces.begin(), traces.end());
  conform.insert(conform.end(), {"--model", source_dir() + "/models/bracha.ta"});
  const Finished finished = run(conform);
  EXPECT_EQ(finished.status, 3) << finished.out << finished.err;
  EXPECT_NE(verdict_of("conformance"), "violated");
  EXPECT_EQ(verdict_of("trace"), "unknown");
  conform.erase(conform.begin() + 1);  // a whole trace is missing: that is another matter
  EXPECT_EQ(run(conform).status, 2);
}

TEST_F(Operators, AnInterruptedClusterSaysWhatItsPlanLacks) {
  const std::string kill = R"(deploy/kills=[{"on_output":"BroadcastDelivered","after_ms":600000}])";
  Program program(folder_.path(), words({"up", example("bracha.json"), "--seconds", "600", "--set", kill}));
  ASSERT_TRUE(program.wait_for_file(path("out/up/node-0.trace.jsonl")));
  program.send_signal(SIGINT);
  const Finished finished = program.wait();
  EXPECT_EQ(finished.status, 3) << finished.err;
  EXPECT_NE(finished.out.find("interrupted: a planned crash"), std::string::npos) << finished.out;
  EXPECT_EQ(result().at("metrics").at("kills"), 0);
}

TEST_F(Operators, APortInUseEndsUpAtOnce) {
  boost::asio::io_context io;
  const boost::asio::ip::tcp::acceptor taken(io, {boost::asio::ip::address_v4::loopback(), 0}, false);
  const std::string port = std::to_string(taken.local_endpoint().port());
  const Finished finished = run({"up", example("bracha.json"), "--metrics", "127.0.0.1:" + port});
  EXPECT_EQ(finished.status, 2) << finished.out;
  EXPECT_NE(finished.err.find("choose a free port"), std::string::npos) << finished.err;
  EXPECT_FALSE(exists("out/up")) << "nothing was started";
}

// Whether the last request was answered is for other tests.
TEST_F(Operators, AStoreStaysUpForItsTime) {
  const Finished finished = run({"up", example("store.json"), "--set", "parameters/clients=1", "--seconds", "4"});
  EXPECT_TRUE(finished.status == 0 || finished.status == 3) << finished.out << finished.err;
  EXPECT_GE(result().at("seconds"), 4);
}

TEST_F(Operators, TheSessionsOfAStoreAreForAGateway) {
  const Finished finished =
      run({"up", "--ssh", example("store.json"), "--set", R"(deploy/hosts=["a:7000", "b:7000", "c:7000"])"});
  EXPECT_EQ(finished.status, 0) << finished.err;
  const auto times = [&](const std::string& part) {
    int count = 0;
    for (std::size_t at = finished.out.find(part); at != std::string::npos; at = finished.out.find(part, at + 1))
      ++count;
    return count;
  };
  EXPECT_EQ(times("parley node "), 3) << finished.out;
  EXPECT_EQ(times("ssh c parley gateway --cluster parley/cluster.json"), 1) << finished.out;
}

// By its name a log knows its cluster.
TEST_F(Operators, ClustersOfOneExperimentHaveNamesOfTheirOwn) {
  const auto new_name = [&] {
    std::filesystem::remove_all(path("out"));
    run({"up", "--ssh", example("store.json"), "--set", R"(deploy/hosts=["a:7000", "b:7000", "c:7000"])"});
    return nlohmann::json::parse(read_text(path("out/cluster/cluster.json"))).at("cluster").get<std::string>();
  };
  const std::string first = new_name();
  EXPECT_TRUE(first.starts_with("raft-1-")) << first;
  EXPECT_NE(new_name(), first);
}

}  // namespace
}  // namespace parley::cli
