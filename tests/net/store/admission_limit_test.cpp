#include "net/store/gateway/admission_limit.hpp"

#include <deque>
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

TEST(AdmissionLimit, AStoreThatHasNeverAnsweredFallsBehindToo) {
  AdmissionLimit limit(1);
  EXPECT_EQ(admitted(limit, 0, 0, 100), 100U);
  EXPECT_EQ(admitted(limit, 1, 100, 5000), 256U);
}

// The requests under way after a minute of overload, at a store that once answered in 2 ms.
std::size_t settled(double capacity, double distance) {
  AdmissionLimit limit(0.4);
  limit.on_answer(0, 0.002, 1);
  std::deque<std::pair<double, double>> requests;  // when each is sent and answered
  double busy_until = 0;
  for (int tick = 1; tick < 4 * 60 * capacity; ++tick) {
    const double now = tick / (4 * capacity);
    for (; !requests.empty() && requests.front().second <= now; requests.pop_front())
      limit.on_answer(requests.front().first, now, requests.size());
    if (!limit.admit(now, requests.size())) continue;
    busy_until = std::max(busy_until, now) + 1 / capacity;
    requests.emplace_back(now, busy_until + distance);
  }
  return requests.size();
}

// By Little's law, a store is busy with its capacity times its distance under way. Any more only queue.
TEST(AdmissionLimit, ItRisesUntilADistantStoreIsBusyAndThenStops) {
  EXPECT_GE(settled(5000, 0.2), 1000U);
  EXPECT_LE(settled(5000, 0.2), 1500U);
  EXPECT_LE(settled(400, 0.002), 320U);
}

}  // namespace
}  // namespace parley::store
