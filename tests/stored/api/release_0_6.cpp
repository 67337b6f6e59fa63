// The testing API as release 0.6.0 documented it. Never adapt this file to a change of Parley.
#include <gtest/gtest.h>

#include "parley/testing.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"

namespace parley::user_of_0_6 {

TEST(Api06, HoldsAndViolatedAreBothFalseIfUndecided) {
  const Testbed correct = testbed<bracha::Protocol>(R"({"n": 4, "t": 1})");
  EXPECT_TRUE(correct.with("seed", 2).attack(0.1).holds());
  const CheckResult found = correct.with("parameters/delivery_quorum", 1).attack();
  const CheckAssertion assertion = found.violated();
  EXPECT_TRUE(assertion.passed && !assertion.report.empty()) << assertion;
  EXPECT_TRUE(correct.play(found.scenario).violated());
  const CheckResult undecided = correct.explore(2);
  EXPECT_FALSE(undecided.holds());
  EXPECT_FALSE(undecided.violated());
}

}  // namespace parley::user_of_0_6
