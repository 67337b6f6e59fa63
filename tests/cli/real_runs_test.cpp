// A real run must not pass for more than it was.
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class RealRuns : public ScriptFixture {
 protected:
  // Nodes are started through `env`. This one does `action` first if the id matches the pattern.
  std::string before_servers(const std::string& ids, const std::string& action) const {
    folder_.write("env", "#!/bin/bash\ncase \"$*\" in *' --id '" + ids + "' '*) " + action +
                             ";; esac\nexec /usr/bin/env \"$@\"\n");
    folder_.write("e.json", R"({"protocol": "raft", "n": 3, "t": 1, "parameters": {"clients": 1, "operations": 2},
        "network": {"scheduler": "events", "latency": 1}, "deploy": {"tick_ms": 1, "seconds": 60, "shape": true}})");
    return "chmod +x env; PATH=$PWD:$PATH\n";
  }

  std::string before_server_2(const std::string& action) const { return before_servers("2", action); }

  static constexpr const char* kRestart =
      R"( --set 'faults/crashes=[{"process": 2, "at_tick": 900, "restart_at_tick": 1000}]')";
};

// A sweep is run by an agent, as on other hosts.
TEST_F(RealRuns, ASlowServerIsKilledAfterItsFirstStepAndTakesPartAfterItsRestart) {
  for (const char* options : {"", R"( --runs 1 --set 'parameters/keys={"sweep": [1]}')"}) {
    expect_status(0, before_server_2("sleep 2") + "rm -rf out; parley up e.json" + kRestart + options);
    expect_status(0, R"(sed -n '/"restart"/,$p' $(find out -name node-2.trace.jsonl) | grep -c '"deliver"')");
  }
}

TEST_F(RealRuns, ARestartWithoutAStepIsUndecided) {
  expect_output(3, before_server_2("mkdir once || exec sleep 60") + "parley up e.json --seconds 3" + kRestart,
                "restart was still to come");
}

TEST_F(RealRuns, LoadDoesNotMeasureTheStartOfItsServers) {
  const std::string slow_start = before_servers("[012]", "sleep 2");
  expect_status(0, slow_start + "parley load e.json --warm-up 0 --seconds 1.5 | grep 'operations_per_second *[1-9]'");
}

TEST_F(RealRuns, LoadWithoutAnAnswerHasNotTestedLinearizability) {
  // Requests are sent at once, because a fault is planned.
  folder_.write("e.json", R"({"protocol": "raft", "n": 3, "t": 1,
      "faults": {"crashes": [{"count": 3, "at_tick": 0}]}})");
  const std::string said = expect_status(3, "parley load e.json --warm-up 0 --seconds 0.1");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "8 requests have no answer", said);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "never tested: no operation succeeded", said);
}

TEST_F(RealRuns, LoadNamesAServerThatItCannotReach) {
  const std::string load = "parley load e.json --seconds 2 --rate 20";
  for (const char* options : {"", " --runs 1"}) {
    const std::string said = expect_status(0, before_server_2("exec sleep 60") + load + options);
    for (const char* text : {"note: server 2 at 127.", "unreachable during the whole run"})
      EXPECT_PRED_FORMAT2(testing::IsSubstring, text, said);
    EXPECT_PRED_FORMAT2(testing::IsNotSubstring, "server 1", said);
  }
  expect_output(0, load + R"( --set 'faults/crashes=[{"process": 2, "at_tick": 1500}]')", "with only 2 of 3 servers");
}

}  // namespace
}  // namespace parley::cli
