// The runs in tests/scenarios, which state every effect of every step, and the expectations that they rest on.
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class ProtocolScenarios : public ScriptFixture {
 protected:
  static std::string test_of(const std::string& folder) { return "parley test --strict $SOURCE/tests/" + folder; }

  void expect_bracha(int status, const std::string& lines, const std::string& text) const {
    SCOPED_TRACE(lines);
    folder_.write("a.scenario", "set protocol=bracha\nset n=4\nset t=1\n" + lines);
    expect_output(status, "parley test --strict a.scenario", text);
  }
};

TEST_F(ProtocolScenarios, HappenAsWritten) {
  expect_output(0, test_of("scenarios/bracha"), "every step was made");
  expect_output(0, test_of("scenarios/multi_paxos"), "every step was made");
}

TEST_F(ProtocolScenarios, BugsOfBuiltInProtocolsStayFixed) {
  expect_output(0, "parley test --strict $SOURCE/tests/cli/regressions", "every step was made");
}

TEST_F(ProtocolScenarios, WeakQuorumsViolateOnlyAgreementAtTheLastStep) {
  expect_output(1, test_of("scenarios/unsafe") + R"( --set 'properties=["agreement"]')",
                "agreement is violated in line 29");
  expect_output(0, test_of("scenarios/unsafe") + R"( --set 'properties=["integrity"]')", "every step was made");
}

TEST_F(ProtocolScenarios, EffectsMustBeCompleteAndInOrder) {
  expect_bracha(0, "expect effects p0 [{broadcast: Initial}, _]", "every step was made");
  for (const std::string wrong : {"[]", "[{broadcast: Initial}]", "[{broadcast: Echo}, {broadcast: Initial}]",
                                  "[{send: Initial}, _]", "[_, {broadcast: Echo{value: 2}}]", "[_, _, _]"})
    expect_bracha(1, "expect effects p0 " + wrong, "are [{broadcast: Initial{value: 1}}, {broadcast: Echo{value: 1}}]");
}

TEST_F(ProtocolScenarios, UnfulfilledPropertiesAreThoseOfTheMoment) {
  expect_bracha(0, "expect unfulfilled {validity}\nrun\nexpect unfulfilled {}", "every step was made");
  expect_bracha(1, "expect unfulfilled {}", "the unfulfilled properties are {validity}");
}

TEST_F(ProtocolScenarios, MistakesAreRefusedWithTheirLine) {
  for (const char* line : {"dance p3", "start p9", "start", "send p3 -> p1 Nonsense\nbyzantine p3", "expect effects p0",
                           "expect no effects p0 [{sends: Echo}]", "expect no effects p0 [{send: Ecko}]",
                           "expect no effects p0 [{send: Echo, to: 1}]", "expect no effects p0 [{emit: _, to: p1}]",
                           "expect unfulfilled validity", "expect no unfulfilled {agreement}"})
    expect_bracha(2, line, "a.scenario: line 4: expected");
}

}  // namespace
}  // namespace parley::cli
