// A jump of the wall clock is one against the steady clock, however long it was since the last look.
#include "net/tcp/clock_watch.hpp"

#include <gtest/gtest.h>

namespace parley::tcp {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class ClockWatchTest : public testing::Test {
 protected:
  // After both clocks went by so much. 0: no jump.
  milliseconds look(milliseconds steady, milliseconds wall) {
    steady_ += steady;
    wall_ += wall;
    return watch_.look(steady_, wall_).value_or(milliseconds(0));
  }

  ClockWatch watch_;
  ClockWatch::Steady steady_{seconds(100)};
  ClockWatch::Wall wall_{seconds(1'800'000'000)};
};

TEST_F(ClockWatchTest, ClocksThatGoAlikeAreNoEvent) {
  EXPECT_EQ(look({}, {}), milliseconds(0));
  EXPECT_EQ(look(milliseconds(500), milliseconds(501)), milliseconds(0));
  EXPECT_EQ(look(seconds(3600), seconds(3600)), milliseconds(0)) << "the process was paused";
  EXPECT_EQ(look(milliseconds(500), milliseconds(1500)), milliseconds(0)) << "a second is not over a second";
  EXPECT_EQ(watch_.jumps(), 0U);
}

TEST_F(ClockWatchTest, AJumpIsToldOnceWithItsLengthAndDirection) {
  look({}, {});
  EXPECT_EQ(look(milliseconds(500), seconds(60)), milliseconds(59'500));
  EXPECT_EQ(look(milliseconds(500), milliseconds(500)), milliseconds(0));
  EXPECT_EQ(look(milliseconds(500), -seconds(3600)), milliseconds(-3'600'500));
  EXPECT_EQ(watch_.jumps(), 2U);
}

}  // namespace
}  // namespace parley::tcp
