// Models that are large, or grow when normalised, are decided or given up; they never exhaust time or memory.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checker/smt/verify.hpp"
#include "models/readers/ta_reader.hpp"

namespace parley::large_models {
namespace {

// The pattern for {0} = 1..count, with {1} = {0} - 1.
std::string repeated(int count, std::string_view pattern) {
  std::string text;
  for (int i = 1; i <= count; ++i) text += fmt::format(fmt::runtime(pattern), i, i - 1);
  return text;
}

ThresholdAutomaton chain(int length, const std::string& guard, const std::string& specification) {
  return read_ta("ta Chain { shared x; parameters n, t; assumptions { n > 3 * t; } locations { start; end; l0; " +
                     repeated(length, "l{0};") + "} inits { start == n; x + end + l0" + repeated(length, "+ l{0}") +
                     " == 0; } rules { 0: start -> l0 when (true) do { x' == x + 1; };" +
                     repeated(length, "{0}: l{1} -> l{0} when (true) do {{}};") + "last: l" + std::to_string(length) +
                     " -> end when (" + guard + ") do {}; } specifications { s: " + specification + "; } }",
                 "chain.ta");
}

TEST(LargeModels, BoundsOnOneSumDoNotMultiplyAlternatives) {
  const std::string guard = repeated(30, "(x >= t + {1} || x >= n - {1}) && ") + "true";
  EXPECT_EQ(verify(chain(1, guard, "[](end == 0 || x >= t)"), {}).at(0).verdict, Verdict::kHolds);
  EXPECT_EQ(verify(chain(1, guard, "[](end == 0 || x >= n)"), {}).at(0).verdict, Verdict::kViolated);
}

TEST(LargeModels, AnExponentialGuardIsUnknown) {
  const std::string guard = repeated(30, "(x >= {0} * t || {0} * x >= n) && ") + "true";
  EXPECT_EQ(verify(chain(1, guard, "[](end == 0)"), {}).at(0).reason, "a guard has too many alternatives");
}

TEST(LargeModels, ALongPathIsDecided) {
  EXPECT_EQ(verify(chain(600, "x >= n", "[](end == 0)"), {}).at(0).verdict, Verdict::kViolated);
  EXPECT_EQ(verify(chain(600, "x >= n", "[](end == 0 || x > t)"), {}).at(0).verdict, Verdict::kHolds);
}

TEST(LargeModels, AStopRequestEndsPreprocessing) {
  const std::stop_source stop;
  stop.request_stop();
  EXPECT_EQ(verify(chain(30'000, "x >= n", "[](end == 0)"), {.stop = stop.get_token()}).at(0).reason, "interrupted");
}

}  // namespace
}  // namespace parley::large_models
