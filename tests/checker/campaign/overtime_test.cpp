// Which timers a stalled run brings forward, and when it stops.
#include "compat/campaign/overtime.hpp"

#include <gtest/gtest.h>

namespace parley::faults {
namespace {

TEST(Overtime, IsNotNeededWithoutTimers) {
  EXPECT_FALSE(Overtime().goes_on(10, {}));
}

TEST(Overtime, LeavesATimerAloneThatIsKeptFromGoingOff) {
  Overtime overtime;
  std::uint64_t now = 0;
  for (std::uint64_t due = 5'000; overtime.goes_on(now, {&due}); now += 100, due += 100) EXPECT_EQ(due, now + 5'000);
  EXPECT_EQ(now, 200U);
}

TEST(Overtime, BringsDormantTimersForwardInTheirOrder) {
  Overtime overtime;
  std::uint64_t first = 3'000;
  std::uint64_t second = 5'000;
  ASSERT_TRUE(overtime.goes_on(0, {&second, &first}));
  ASSERT_TRUE(overtime.goes_on(100, {&second, &first}));
  EXPECT_EQ(first, 100U);
  EXPECT_EQ(second, 2'100U);
}

TEST(Overtime, ReachesTheLatestTimerBehindManyEarlierOnesAndEnds) {
  Overtime overtime;
  std::uint64_t early = 1'000;
  std::uint64_t late = 1'000'000'000;
  std::uint32_t periods = 0;
  std::uint32_t late_firings = 0;
  for (std::uint64_t now = 0; overtime.goes_on(now, {&early, &late}); now += 100) {
    if (early <= now) early = now + 1'000;
    if (late <= now) late = now + (std::uint64_t{1'000'000'000} << ++late_firings);
    ASSERT_LE(++periods, Overtime::kMostPeriods);
  }
  EXPECT_GE(late_firings, 2U);
}

}  // namespace
}  // namespace parley::faults
