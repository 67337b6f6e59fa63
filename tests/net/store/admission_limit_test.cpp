#include "net/store/admission_limit.hpp"

#include <gtest/gtest.h>

namespace parley::store {
namespace {

TEST(AdmissionLimit, ALongQueueStopsGrowingUntilAnAnswerIsQuick) {
  AdmissionLimit limit(1);
  limit.on_answer(0.01, 1);
  limit.on_answer(0.3, 1000);
  limit.on_answer(5, 10);
  EXPECT_TRUE(limit.admits(999));
  EXPECT_FALSE(limit.admits(1000));
  limit.on_answer(0.3, 1000);
  EXPECT_TRUE(limit.admits(1000));
  limit.on_answer(0.1, 1000);
  EXPECT_TRUE(limit.admits(100'000));
}

TEST(AdmissionLimit, DistanceIsNoQueue) {
  AdmissionLimit limit(1);
  limit.on_answer(2, 1);
  limit.on_answer(5, 1000);
  EXPECT_TRUE(limit.admits(100'000));
}

}  // namespace
}  // namespace parley::store
