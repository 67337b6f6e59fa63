// What the clients must notice, and must not blame, in real and in virtual time alike.
#include "tests/cli/foreign/fixture.hpp"
#include "tests/sample_size.hpp"

namespace parley::cli {
namespace {

class ForeignClients : public ForeignTest, public testing::WithParamInterface<std::string> {
 protected:
  static bool is_real() { return GetParam() == "real"; }

  std::string node(const std::string& old = "", const std::string& fresh = "") const {
    return patched("tests/cli/foreign/data/lone_node.py", old, fresh);
  }
  Finished test(const std::string& bin, const std::string& options, int real_runs = 1) const {
    const std::string budget =
        is_real() ? "--time-limit 0.4 --recovery-time 0.3 --rate 1000 --reruns 0 --budget " + std::to_string(real_runs)
                  : "--budget 30";
    return attack(bin, GetParam() + " --nodes solo " + budget + " " + options);
  }
};

INSTANTIATE_TEST_SUITE_P(Time, ForeignClients, testing::Values("real", "virtual"));

TEST_P(ForeignClients, OnlyADurableStoreSurvivesKill) {
  expect(test(node(), "--nemesis kill"), 0);
  EXPECT_FALSE(result().contains("faults_never_struck"));
  const std::string forgetful = node("return data  # all of it", "return {}");
  for (int seed = 1; seed <= small_or_whole(2, 5); ++seed) {
    expect(test(forgetful, "--nemesis kill --seed " + std::to_string(seed)), 1);
    EXPECT_EQ(verdict("linearizability"), "violated") << seed;
  }
  expect(test(forgetful, "-w g-counter --nemesis kill-one", 10), 1, "solo reads");
}

TEST_P(ForeignClients, OldKeysEqualValuesAndReplySchemasAreTested) {
  const std::string write = R"(data[key] = body["value"])";
  const std::vector<std::array<std::string, 4>> cases{
      {"lin-kv", write, write + "; len(data) > 3 and data.pop(next(iter(data)))", "linearizability"},
      {"lin-kv", write,
       R"(seen = f"{key} {body['value']}"; data[key] = data[key] if seen in data else body["value"]; data[seen] = 1)",
       "linearizability"},
      {"lin-kv", R"(!= body["from"])", R"(!= body["from"] or body["from"] == body["to"])", "linearizability"},
      {"lin-kv", "return {}", R"(return {"value": 1})", "well_formed"},
      {"g-counter", R"(body["delta"])", R"((body["delta"] or 100))", "validity"},
      {"echo", R"({"echo": )", R"({"text": "", "echo": )", "well_formed"},
      {"echo", R"({"echo": )", R"({"msg_id": "1", "echo": )", "well_formed"},
      {"echo", R"(body["echo"]})", R"(body["echo"]} if body["msg_id"] != 2 else {"in_reply_to": 0})", "availability"}};
  for (const auto& [workload, old, fresh, property] : cases) {
    expect(test(node(old, fresh), "-w " + workload, 10), 1);
    EXPECT_EQ(verdict(property), "violated") << fresh;
  }
}

// In real time, one request takes longer than the whole recovery time.
TEST_P(ForeignClients, ASlowNodeIsAvailable) {
  const std::string slow = node("DELAY_MS = 0", is_real() ? "DELAY_MS = 450" : "DELAY_MS = 1500");
  for (const std::string workload : {"echo", "g-counter", "lin-kv"})
    expect(test(slow, "--concurrency 3 -w " + workload), 0);
}

TEST_P(ForeignClients, AStoreThatRefusesAllUpdatesIsUntested) {
  const std::string stubborn =
      node(R"(    if kind == "echo":)", "    if kind != 'read': return {'type': 'error', 'code': 11}\n    if False:");
  expect(test(stubborn, "-w lin-kv"), 3);
  EXPECT_EQ(verdict("linearizability"), "unknown");
  expect(test(stubborn, "-w g-counter"), 3);
  EXPECT_EQ(verdict("convergence"), "unknown");
}

TEST_P(ForeignClients, AFaultThatNeverStruckIsNamed) {
  const std::string fault = is_real() ? "partition" : "kill";
  expect(test(node(), "-w echo --nemesis pause," + fault + (is_real() ? "" : " --set attack/crashes=0")), 0,
         fault + " never struck");
  EXPECT_EQ(result().at("faults_never_struck"), nlohmann::json::array({fault}));
}

TEST_P(ForeignClients, ATraceOfTheFirstClientVersionReplays) {
  const std::string file = is_real() ? "real_time_0_2.trace.jsonl" : "virtual_time_0_2.trace.jsonl";
  const std::string bin = node(R"(data[key] = body["to"])", "pass");
  expect(
      run(command({"replay", source_dir() + "/tests/cli/foreign/data/" + file, "--bin", bin}, "--arg " + GetParam())),
      1);
  EXPECT_EQ(verdict("linearizability"), "violated");
  EXPECT_EQ(verdict("replay"), "absent");
}

}  // namespace
}  // namespace parley::cli
