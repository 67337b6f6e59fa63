// Unchanged nodes under --virtual-time, and nodes in Go. Every campaign has a budget of runs, so load changes nothing.
#include "tests/cli/foreign/fixture.hpp"
#include "tests/sample_size.hpp"

namespace parley::cli {
namespace {

class WithTools : public ForeignTest {
 protected:
  bool shell(const std::string& line) const {
    const std::string here = "cd '" + path("") + "' && export GOCACHE=$PWD/cache GOPATH=$PWD/gopath && ";
    return std::system((here + line + " >/dev/null").c_str()) == 0;  // NOLINT(concurrency-mt-unsafe): one thread
  }
};

class Traced : public WithTools {
 protected:
  static constexpr const char* kSet = "tests/cli/foreign/data/unchanged_node.py";
  static constexpr const char* kStore = "tests/cli/foreign/data/storing_node.py";
  static constexpr const char* kLone = "tests/cli/foreign/data/lone_node.py";

  void SetUp() override {
#ifndef __x86_64__
    GTEST_SKIP() << "needs x86-64";
#endif
    const Finished probe = traced("true", "--node-count 1");
    if (probe.err.find("the kernel refuses") != std::string::npos) GTEST_SKIP() << probe.err;
  }

  Finished traced(const std::string& bin, const std::string& options) const {
    return attack(bin, "--virtual-time --threads 1 --recovery-time 4 " + options);
  }

  // The first run is made twice, and any difference is an error.
  void expect_convergence(const std::string& bin, const std::string& options) const {
    expect(traced(bin, "--node-count 2 " + options), 0);
    EXPECT_EQ(verdict("convergence"), "holds");
    EXPECT_GT(metric("steps_compared"), 20);
    EXPECT_GT(metric("virtual_seconds"), 1);
  }
};

TEST_F(Traced, FilesSurviveKillsBehindAWrapperScript) {
  const std::string wrapper = script("#!/bin/sh\nsleep 0.1\ncat | '" + source_dir() + "/" + kSet + "'\n");
  expect_convergence(wrapper, "-w g-set --nemesis partition,kill --budget 4");
  EXPECT_GT(metric("restarts"), 0);
}

TEST_F(Traced, ALostWriteIsShrunkReplayedAndKeptAsATest) {
  const std::string bin = patched(kSet, "buffering=0", "buffering=8192");
  expect(traced(bin, "-w g-set --node-count 1 --nemesis kill-one --budget 50"), 1, "n0 lacks 1 of 1 elements");
  EXPECT_LE(metric("shrunk_events"), 15);
  expect(replay(bin), 1);
  EXPECT_EQ(verdict("convergence"), "violated");
  EXPECT_EQ(verdict("replay"), "absent");
  const Words test = command({"test", path("out/attack-counterexample.scenario"), "--bin", bin}, "--budget 1");
  expect(run(test), 1, "n0 lacks 1 of 1 elements");
  expect(replay(patched(kSet, "sorted(elements)", "[]+[7]")), 1, "diverges");
  patched(kSet);
  expect(run(test), 0);
}

TEST_F(Traced, AnExitIsAFindingThatItsSeedRepeats) {
  const std::string bin = patched(kSet, "    result = {}", "    result = {}; assert len(elements) < 2");
  const auto find = [&] {
    expect(traced(bin, "-w g-set --node-count 1 --budget 20"), 1, "AssertionError");
    return read_text(trace());
  };
  EXPECT_EQ(find(), find());
  EXPECT_EQ(verdict("handlers_return"), "violated");
}

TEST_F(Traced, ASanitizedProgramFailsOnlyForItsErrors) {
  ASSERT_TRUE(
      shell("echo 'int main(int n, char**) { int* p = new int[2]{}; n = p[n]; delete[] p; return n; }' |"
            "c++ -x c++ -fsanitize=address -o tool -"));
  const auto after_tool = [&](const std::string& argument) {
    const std::string line = "'" + path("tool") + "' " + argument + " && exec '" + source_dir() + "/" + kSet + "'";
    // tools/sanitize.sh would take the report away, and count it.
    const std::string unlogged = "ASAN_OPTIONS=$ASAN_OPTIONS:log_path=stderr ";
    return traced(script("#!/bin/sh\n" + unlogged + line + "\n"), "-w g-set --node-count 1 --budget 1");
  };
  expect(after_tool(""), 0);
  expect(after_tool("overflow"), 2, "ABORTING");
}

TEST_F(Traced, EveryWayOfWaitingTakesItsTime) {
  expect(traced(patched("tests/cli/foreign/data/waiting_node.py"), "-w echo --node-count 1 --budget 1"), 0);
  EXPECT_GT(metric("virtual_seconds"), 10);
}

TEST_F(Traced, WhatWorksNativelyHoldsOrIsUnknown) {
  const std::string bin = patched("tests/cli/foreign/data/probing_node.py");
  for (const std::string call : {"", "signalfd", "futex", "io_setup", "kill", "SO_SNDTIMEO", "F_SETOWN", "timerfd",
                                 "clock_nanosleep", "recvmmsg"}) {
    EXPECT_TRUE(shell("PARLEY_DATA=. ./node </dev/null " + call)) << call;
    expect(traced(bin, call + " -w echo --node-count 1 --budget 1"), call.empty() ? 0 : 3, call);
  }
}

TEST_F(Traced, APowerCutLosesWhatIsNotSyncedAndAKillNothing) {
  const std::string options = " -w unique-ids --node-count 1 --rate 100 --set attack/max_steps=80 --nemesis ";
  for (const std::string method : {"sqlite", "rename", "append", "mapped", "links"}) {
    expect(traced(patched(kStore), method + options + "power --budget " + small_or_whole("6", "12")), 0);
    EXPECT_GT(metric("restarts"), 5);
  }
  const std::vector<std::array<std::string, 3>> omissions{
      {"sqlite", "=FULL", "=OFF"},   {"rename", "os.fdatasync(file)", ""},  {"rename", "os.fsync(FOLDER)", ""},
      {"append", "| os.O_SYNC", ""}, {"mapped", "flush(4096,", "flush(0,"}, {"links", "os.sync()", ""}};
  for (const auto& [method, old, fresh] : omissions) {
    const std::string bin = patched(kStore, old, fresh);
    expect(traced(bin, method + options + "kill --budget " + small_or_whole("2", "6")), 0);
    expect(traced(bin, method + options + "power --budget 200"), 1);
    expect(replay(bin, "--arg " + method), 1);
    EXPECT_EQ(verdict("replay"), "absent");
  }
  expect(attack(patched(kStore), "--nemesis power"), 2, "expected --virtual-time");
}

TEST_F(Traced, AFileIsFollowedUnderAnyName) {
  const std::string options =
      " -w unique-ids --node-count 1 --rate 100 --set attack/max_steps=80 --nemesis power --budget ";
  const std::vector<std::array<std::string, 2>> omissions{{"moved_in", "os.fdatasync(file)"},
                                                          {"moved_in unnamed", "os.fdatasync(file)"},
                                                          {"relinked", "memory.flush()"},
                                                          {"bound", R"(os.unlink("socket"))"}};
  for (const auto& [method, needed] : omissions) {
    expect(traced(patched(kStore), method + options + small_or_whole("3", "6")), 0);
    EXPECT_GT(metric("restarts"), 0);
    expect(traced(patched(kStore, needed, "pass"), method + options + "200"), 1);
  }
}

TEST_F(Traced, APowerCutReordersRenamesButEachIsAtomic) {
  const std::string options =
      " -w unique-ids --node-count 1 --rate 100 --set attack/max_steps=80 --nemesis power --budget ";
  for (const std::string method : {"two_renames", "two_renames shared", "wandering"})
    expect(traced(patched(kStore), method + options + small_or_whole("4", "12")), 0, "power cuts reorder");
  const std::string bin = patched(kStore, "os.fsync(FOLDER)  # between the renames");
  for (const std::string method : {"two_renames shared", "two_renames"})
    expect(traced(bin, method + options + "400"), 1, "the index is ahead");
  expect(replay(bin, "--arg two_renames"), 1, "the index is ahead");
}

TEST_F(Traced, AKillFallsBetweenAReplyAndALaterWrite) {
  const std::string bin = patched(kStore, "next(ids)\n", R"(os.path.getsize("log") if os.path.exists("log") else 0
        print(json.dumps({"src": "n0", "dest": message["src"], "body": reply}), flush=True)
        next(ids)
        continue
)");
  expect(traced(bin, "append -w unique-ids --node-count 1 --nemesis kill --budget 100"), 1, "crashes within step");
}

TEST_F(Traced, HandlersOverlapAndTheTraceOfADeadlockDependsOnTheNode) {
  ASSERT_TRUE(shell("c++ -std=c++17 -pthread '" + source_dir() + "/tests/cli/foreign/data/locking_node.cc'"));
  const std::string options = "-w unique-ids --node-count 1 --concurrency 4 --budget ";
  expect(traced(path("a.out"), options + "5"), 0, "out of reach");
  expect(traced(path("a.out"), options + "100 reversed"), 1);
  EXPECT_EQ(verdict("availability"), "violated");
  expect(replay(path("a.out")), 1, "diverges");
  EXPECT_NE(verdict("availability"), "violated");
}

TEST_F(Traced, ClientsSendManyUpdatesAndThenFallQuiet) {
  const std::string options = "-w g-set --node-count 1 --budget 20";
  const std::string bin = patched(kSet, "] = sorted(elements)", "] = sorted(elements)[-15:]");
  expect(traced(bin, options), 1, "n0 lacks");
  const std::string shown = replay(bin).out;
  for (const char* internal : {"Node{", "Client{", "Request{", "Timer{", "inputs", "client_version"})
    EXPECT_EQ(shown.find(internal), std::string::npos) << shown;
  // Each read shows what the one before it should have.
  expect(traced(patched(kSet, R"(] = sorted(elements))", R"(], handle.old = getattr(handle, "old", []), [*elements])"),
                options),
         1, "after a recovery");
}

TEST_F(Traced, TheLastRunsHaveTheLoadOfRealTime) {
  const std::string options = "-w g-set --node-count 1 --budget 5";
  const std::string marks = "    result = {}; len(elements) > 128 and open('" + path("large") + "', 'w')";
  expect(traced(patched(kSet, "    result = {}", marks), options + " --rate 10"), 0);
  EXPECT_FALSE(std::filesystem::exists(path("large")));
  const Finished mixed = traced(path("node"), options);
  expect(mixed, 0, "limits: 5 sampled runs, ended by --budget");
  expect(mixed, 0, "up to 50 requests per second");
  EXPECT_TRUE(std::filesystem::exists(path("large")));
  const std::string bin = patched(kSet, "    result = {}", "    result = {}; assert max(elements, default=0) < 300");
  expect(traced(bin, options), 1, "AssertionError");
  expect(replay(bin), 1, "AssertionError");
  expect(run(command({"test", path("out/attack-counterexample.scenario"), "--bin", bin}, "--budget 1")), 1);
}

TEST_F(Traced, APowerCutOfRelease04Replays) {
  const std::string file = source_dir() + "/tests/cli/foreign/data/power_0_4.trace.jsonl";
  expect(run(command({"replay", file, "--bin", patched(kStore, "os.fsync(FOLDER)")}, "--arg rename")), 1);
  EXPECT_EQ(verdict("uniqueness"), "violated");
  EXPECT_EQ(verdict("replay"), "absent");
}

TEST_F(Traced, TheDemandedAvailabilityIsChecked) {
  const std::string options = "real -w echo --node-count 1 --budget 2 --availability ";
  const std::string pause = "time.sleep(DELAY_MS / 1000)";
  expect(traced(patched(kLone), options + "total --latency-dist constant"), 0, "apply only in real time");
  const std::string bin = patched(kLone, pause, "time.sleep(6 * (body.get('echo') == 'Please echo 0'))");
  expect(traced(bin, options + "total"), 1, "--availability demands");
  expect(traced(bin, options + "0.9"), 0);
}

TEST_F(Traced, ATraceWithTheFilesOfRelease03Replays) {
  const std::string file = source_dir() + "/tests/cli/foreign/data/traced_0_3.trace.jsonl";
  expect(run(command({"replay", file, "--bin", patched(kSet, "buffering=0", "buffering=8192")}, "")), 1, "n0 lacks");
  EXPECT_EQ(verdict("replay"), "absent");
}

TEST_F(Traced, SeedsOrderThreadsDifferently) {
  const std::string race = "order = []\nfor i in 0, 1: __import__('_thread').start_new_thread(order.append, (i,))\n";
  std::string text = read_text(patched(kSet, "elements = set()", race + "time.sleep(0.01); elements = set()"));
  for (const std::string order : {"[0, 1]", "[1, 0]"}) {
    std::string checking = text;
    replace_all(checking, "journal.write(", "assert order == " + order + "; journal.write(");
    expect(traced(script(checking), "-w g-set --node-count 1 --budget 200"), 1, "AssertionError");
  }
}

TEST_F(Traced, WhatCannotBeRepeatedIsRefusedWithItsReason) {
  const auto expect_refusal = [&](const std::string& bin, const std::string& reason) {
    const Finished finished = traced(bin, "-w g-set --node-count 2 --budget 1");
    expect(finished, 2, reason);
    expect(finished, 2, "without --virtual-time");
  };
  expect_refusal(patched(kSet, "os.getpid()", "os.readlink('/proc/self')"), "is not deterministic");
  expect_refusal(patched(kSet, "os.getpid()", "__import__('socket').create_server(('127.0.0.1', 0))"),
                 "network socket");
  expect_refusal(script("#!/bin/sh\nwhile :; do :; done\n"), "without waiting");
  expect_refusal(script("#!/bin/sh\ncat >/dev/null\n"), "did not answer init");
  expect_refusal(path("absent"), "No such file");
}

TEST_F(Traced, JavaScript) {
  if (!shell("command -v node")) GTEST_SKIP() << "needs Node.js";
  expect_convergence(patched("tests/cli/foreign/data/gossip.js"), "-w g-set --nemesis partition --budget 1");
}

TEST_F(Traced, Ruby) {
  if (!shell("command -v ruby")) GTEST_SKIP() << "needs Ruby";
  expect_convergence(patched("tests/cli/foreign/data/gossip.rb"), "-w g-set --nemesis partition --budget 1");
}

TEST_F(Traced, StaticGo) {
  if (!shell("command -v go")) GTEST_SKIP() << "needs Go";
  ASSERT_TRUE(shell("go build '" + source_dir() + "/tests/cli/foreign/data/counter.go'"));
  expect_convergence(path("counter"), "-w g-counter --nemesis partition --budget 2");
}

TEST_F(Traced, GoroutinesRaceWithoutSystemCalls) {
  if (!shell("command -v go")) GTEST_SKIP() << "needs Go";
  ASSERT_TRUE(shell("go build '" + source_dir() + "/tests/cli/foreign/data/racing.go'"));
  const std::string options = " -w unique-ids --node-count 1 --concurrency 4 --budget ";
  expect(traced(path("racing"), "correct" + options + "3"), 0);
  expect(traced(path("racing"), "unlocked" + options + "200"), 1);
  expect(traced(path("racing"), "reversed" + options + "200"), 1, "no final request");
}

using GoPackage = WithTools;

TEST_F(GoPackage, TheStarterHoldsUntilItForgets) {
  expect(run({"new", path("mine"), "--language", "go"}), 0, "go build");
  if (!shell("command -v go")) GTEST_SKIP() << "needs Go";
  ASSERT_TRUE(shell("cd mine && go build"));
  expect(attack(path("mine/node"), "-w broadcast --nemesis partition,duplicate,kill --budget 20"), 0);
  EXPECT_GT(metric("restarts"), 0);
  ASSERT_TRUE(shell("cd mine && sed -i /b.Persist/d main.go && go build"));
  expect(attack(path("mine/node"), "-w broadcast --node-count 1 --nemesis kill --budget 100"), 1, "n0 lacks");
}

TEST_F(GoPackage, EtcdRaftServesRequests) {
  const std::filesystem::path bin = std::filesystem::path(PARLEY_PROGRAM).replace_filename("etcd_raft_node");
  if (!exists(bin)) GTEST_SKIP() << "needs Go and etcd's sources";
  expect(attack(bin, "--arg fresh-ids --nemesis partition,kill --latency 50 --budget 8"), 0);
  EXPECT_EQ(verdict("linearizability"), "holds");
  EXPECT_EQ(verdict("agreement"), "holds");
}

}  // namespace
}  // namespace parley::cli
