#include "net/store/admission_limit.hpp"

#include <gtest/gtest.h>

namespace parley::store {
namespace {

std::size_t admitted(AdmissionLimit& limit, double now, std::size_t under_way, std::size_t wanted) {
  while (under_way < wanted && limit.admit(now, under_way)) ++under_way;
  return under_way;
}

TEST(AdmissionLimit, OnlyQuickAnswersMakeRoomOnceTheStoreIsBehind) {
  AdmissionLimit limit(1);
  limit.on_answer(0, 0.001, 1);
  EXPECT_EQ(admitted(limit, 1, 0, 1000), 1000U);
  limit.on_answer(1, 2, 1000);
  EXPECT_EQ(admitted(limit, 2, 999, 5000), 1000U);
  limit.on_answer(2, 2.01, 1000);
  EXPECT_EQ(admitted(limit, 2.01, 999, 5000), 1001U);
}

TEST(AdmissionLimit, DistanceIsNoQueue) {
  AdmissionLimit limit(1);
  limit.on_answer(0, 2, 1);
  EXPECT_EQ(admitted(limit, 2, 0, 1000), 1000U);
  EXPECT_EQ(admitted(limit, 7, 1000, 5000), 5000U);
}

}  // namespace
}  // namespace parley::store
