// Files that a careless reader would give a plausible but wrong meaning.
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class AmbiguousInput : public ScriptFixture {
 protected:
  std::string check_command(const std::string& file, const std::string& history) const {
    folder_.write(file, history);
    return "parley check " + file;
  }

  // The hash of a run whose topology or latencies come from the table, or the error.
  std::string simulate(int status, const std::string& section, const std::string& table) const {
    folder_.write("table.csv", table);
    folder_.write("run.json", R"({"protocol": "heartbeat", "t": 0, "parameters": {"periods": 2}, )" + section + "}");
    return expect_status(status, "parley simulate run.json >result; grep trace_hash result");
  }
};

TEST_F(AmbiguousInput, ResilienceReplacesABoundInsideAConjunction) {
  folder_.write("m.ta", R"(skel M { shared x; parameters n, t, f; assumptions { n > 3*t && t >= f; n > t; }
      locations { A; B; } inits { A == n - f; B == 0; x == 0; }
      rules { 0: A -> B when (n <= 3*t) do {}; } specifications { s: [](B == 0); } })");
  expect_status(0, "parley verify m.ta");
  expect_status(1, "parley verify m.ta --resilience 'n > 2*t'");
}

TEST_F(AmbiguousInput, AComputedConstantIsNotAssumedNatural) {
  const auto verify = [&](const std::string& assumption) {
    folder_.write("m.tla", R"(---- MODULE m ----
EXTENDS Integers, FiniteSets
CONSTANTS Processes, NbOfCorrProc, N, K
ASSUME NbOfCorrProc = N /\ N >= 2 /\ )" +
                               assumption + R"(
VARIABLES ProcessesLocations, x
TypeOk == x \in Nat /\ ProcessesLocations \in [Processes -> {"a", "b"}]
Init == x = 0 /\ ProcessesLocations \in [Processes -> {"a"}]
Go(p) == ProcessesLocations[p] = "a" /\ ProcessesLocations' = [ProcessesLocations EXCEPT ![p] = "b"] /\ x' = x + 1
Next == \E p \in Processes : Go(p)
Big == [](N >= 5)
====
)");
    return "parley verify m.tla";
  };
  expect_status(0, verify("N - 5 = K /\\ K >= 0"));
  for (const char* computed : {"N - 5 = K", "K \\in {N - 5, N - 6}", "(IF N > 9 THEN K = 1 ELSE K = N - 5)"})
    expect_status(2, verify(computed));
  expect_output(0, verify("N >= 5 /\\ K < 1"), "allow 'K' to be negative");
  EXPECT_EQ(expect_status(0, verify("N >= 5 /\\ K \\in Nat")).find("negative"), std::string::npos);
}

TEST_F(AmbiguousInput, NoPartOfALoggedEventIsDropped) {
  expect_output(2, check_command("h.log", "0\t:invoke\t:write\thello a\n"), "line 1: expected one EDN value");
  expect_status(
      1, check_command("h.log", "1\t:invoke\t:read\tnil\nINFO util - {:process 1, :type :ok, :f :read, :value 2}\n"));
}

TEST_F(AmbiguousInput, InitialValuesAndVectorKeys) {
  const std::string read = "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value ";
  expect_status(0, check_command("h.edn", read + "\"a\"}") + " --initial a");
  expect_status(1, check_command("h.edn", read + "\"a\"}") + " --initial b");
  expect_status(0, check_command("h.edn", read + "nil}") + " --initial nil");
  expect_status(0, check_command("h.edn", R"(
      {:process 0 :type :invoke :f :write :value [[:t 1] 1]} {:process 0 :type :ok :f :write :value [[:t 1] 1]}
      {:process 0 :type :invoke :f :read :value [[:t 2] nil]} {:process 0 :type :ok :f :read :value [[:t 2] nil]})"));
}

TEST_F(AmbiguousInput, EdgeListsOfNetworkxAndPandas) {
  const std::string edges = R"("topology": {"type": "edge_list", "file": "table.csv"})";
  const std::string cycle = simulate(0, edges, "0 1\n0 2\n2 3\n1 3\n");
  EXPECT_EQ(simulate(0, edges, "(0, 0) (1, 0) {}\n(0, 0) (0, 1) {}\n(0, 1) (1, 1) {}\n(1, 0) (1, 1) {}\n"), cycle);
  EXPECT_TRUE(simulate(0, edges, ",0,1\n0,0,1\n1,0,2\n2,2,3\n3,1,3\n").ends_with(cycle));
  EXPECT_NE(simulate(2, edges, "New York Boston {}\nBoston Chicago {}\n").find("in quotes"), std::string::npos);
}

TEST_F(AmbiguousInput, LatencyLabelsAreNoLatencies) {
  const std::string regions =
      R"("network": {"scheduler": "events", "latency": {"type": "regions", "file": "table.csv"}})";
  EXPECT_EQ(simulate(0, regions, ",1,2,3\n2,5,1,6\n1,1,5,8\n3,8,6,1\n"),
            simulate(0, regions, ",a,b,c\nb,5,1,6\na,1,5,8\nc,8,6,1\n"));
  EXPECT_NE(simulate(2, regions, "source,target,ms\n0,1,5\n0,2,8\n1,2,6\n").find("list of pairs"), std::string::npos);
}

}  // namespace
}  // namespace parley::cli
