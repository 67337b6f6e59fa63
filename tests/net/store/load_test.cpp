// What is asked at what time, and what counts.
#include "net/store/load/load.hpp"

#include <cmath>
#include <gtest/gtest.h>
#include <map>
#include <set>
#include <string>

#include "net/store/load/load_signs.hpp"
#include "tests/net/store/fake_session.hpp"

namespace parley::store {
namespace {

// A request is due every 100 ns. A server takes `service` for each, and its answer then travels for 20,000 ns.
std::vector<Exchange> through_one_queue(std::uint64_t service) {
  std::vector<Exchange> history;
  for (std::uint64_t due = 0, free = 0; due < 100'000; due += 100) {
    free = std::max(free, due) + service;
    history.push_back({0, {}, Answer{}, due, free + 20'000, due});
  }
  return history;
}

TEST(LoadSigns, AGrowingQueueIsOverloadAndALongLinkIsNot) {
  EXPECT_FALSE(is_overloaded(through_one_queue(99), 0));
  EXPECT_TRUE(is_overloaded(through_one_queue(115), 0));
  EXPECT_TRUE(has_spare_capacity(through_one_queue(99), 0));
  EXPECT_FALSE(has_spare_capacity(through_one_queue(200), 0));
  std::vector<Exchange> starved = through_one_queue(1);
  for (std::size_t at = 0; at < starved.size(); at += 5) starved[at].answered = 130'000;
  EXPECT_TRUE(is_overloaded(starved, 0));
  EXPECT_FALSE(is_overloaded({}, 0));
}

TEST(LoadSigns, ALinkThatIsLongerThanTheRunIsNoOverload) {
  std::vector<Exchange> history = through_one_queue(1);
  for (Exchange& one : history) one.answered += 150'000;
  EXPECT_FALSE(is_overloaded(history, 0));
}

// About 60 requests are on the link at a time. The server is either all but idle, or offered twice what it serves.
TEST(LoadSigns, RandomArrivalsOnALongLinkAreNoOverload) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    for (const std::uint64_t service : {1U, 2000U}) {
      Rng random(seed);
      const auto gap = [&] { return -1000 * std::log(static_cast<double>(1 + random.below(1'000'000)) / 1e6); };
      std::vector<Exchange> history;
      for (std::uint64_t due = 0, free = 0; due < 300'000; due += static_cast<std::uint64_t>(gap())) {
        free = std::max(free, due) + service;
        history.push_back({0, {}, Answer{}, due, free + 60'000, due});
      }
      EXPECT_EQ(is_overloaded(history, 100'000), service > 1) << seed;
    }
  }
}

TEST(LoadSigns, SessionsLackOnlyIfRequestsWaitForThem) {
  std::vector<Exchange> history = through_one_queue(115);
  EXPECT_TRUE(has_spare_capacity(history, 0)) << "the queue is still shorter than the link";
  EXPECT_FALSE(lacks_sessions(history, 0));
  for (Exchange& one : history) one.asked = one.answered - 20'000;
  EXPECT_TRUE(lacks_sessions(history, 0));
  EXPECT_FALSE(lacks_sessions({}, 0));
}

TEST(Workload, FollowsItsMix) {
  Workload workload({.gets = 1, .puts = 2, .swaps = 1, .keys = 10, .value_bytes = 12}, 7);
  std::map<Call, int> calls;
  std::set<std::string> keys;
  std::set<std::string> values;
  for (int at = 0; at < 4000; ++at) {
    const Request request = workload.next();
    ++calls[request.call];
    keys.insert(request.text.name);
    if (request.call == Call::kGet) continue;
    EXPECT_EQ(request.text.value.size(), 12U);
    EXPECT_TRUE(values.insert(request.text.value).second) << request.text.value;
  }
  EXPECT_EQ(keys.size(), 10U);
  EXPECT_NEAR(calls[Call::kGet], 1000, 150);
  EXPECT_NEAR(calls[Call::kPut], 2000, 150);
}

TEST(Workload, RunsWriteNoValueTwice) {
  const Mix mix{.gets = 0, .puts = 1, .swaps = 0, .keys = 1};
  EXPECT_NE(Workload(mix, 7, "-a").next().text.value, Workload(mix, 7, "-b").next().text.value);
}

TEST(Workload, ASkewPrefersTheFirstKeys) {
  Workload workload({.gets = 1, .puts = 0, .swaps = 0, .keys = 100, .skew = 1}, 7);
  std::map<std::string, int> keys;
  for (int at = 0; at < 10'000; ++at) ++keys[workload.next().text.name];
  EXPECT_NEAR(keys["k0"], 10'000 / 5.187, 250);  // the hundredth harmonic number
  EXPECT_NEAR(keys["k1"], 10'000 / 5.187 / 2, 200);
}

TEST(Workload, SwapsExpectWhatWasSeenLast) {
  Workload workload({.gets = 0, .puts = 0, .swaps = 1, .keys = 1}, 7);
  EXPECT_EQ(workload.next().text.expected, "");
  workload.learn("k0", "seen");
  EXPECT_EQ(workload.next().text.expected, "seen");
}

class LoadTest : public testing::Test {
 protected:
  LoadReport run(const LoadOptions& options, const std::function<bool(const Load&)>& enough) {
    pool.start();
    Load load(io, options, [this](Request request, auto done) { pool.submit(std::move(request), std::move(done)); });
    bool over = false;
    load.start([&] { over = true; });
    while (!enough(load)) {
      if (answers) store.answer_next();
      io.poll_one();
    }
    load.stop();
    while (store.answer_next()) continue;
    EXPECT_TRUE(over);
    return load.take();
  }

  test::FakeStore store;
  bool answers = true;
  boost::asio::io_context io;
  SessionPool pool{[](const std::string&) {}};
};

TEST_F(LoadTest, AClosedLoopAsksAgainWhenAnswered) {
  test::fill(pool, store, 3);
  const LoadReport report = run({.askers = 3, .warm_up = std::chrono::seconds(0), .length = std::chrono::hours(1)},
                                [](const Load& load) { return load.answered() == 100; });
  EXPECT_EQ(report.history.size(), 103U);
  EXPECT_EQ(report.answered, 103U);
  EXPECT_EQ(report.served, 100U);
  EXPECT_EQ(report.latency.count(), 103U);
  EXPECT_EQ(report.unanswered, 0U);
}

TEST_F(LoadTest, WhatBeginsInTheWarmUpIsNotMeasured) {
  test::fill(pool, store, 1);
  const LoadReport report = run({.warm_up = std::chrono::hours(1), .length = std::chrono::hours(1)},
                                [](const Load& load) { return load.answered() == 10; });
  EXPECT_EQ(report.latency.count(), 0U);
  EXPECT_EQ(report.seconds, 0);
}

// One session, which answers nobody until 50 have come: each has waited since it came, and not since it was served.
TEST_F(LoadTest, AnOpenLoopChargesAStallToAllWhoCame) {
  test::fill(pool, store, 1);
  answers = false;
  const LoadReport report = run({.rate = 2000, .warm_up = std::chrono::seconds(0), .length = std::chrono::hours(1)},
                                [this](const Load&) { return pool.metrics().asked >= 50; });
  ASSERT_GE(report.latency.count(), 50U);
  EXPECT_EQ(report.served, 0U);
  double waited = 0;
  for (const Exchange& exchange : report.history) {
    EXPECT_GE(exchange.answered, report.history.front().answered);
    waited += static_cast<double>(exchange.answered - exchange.asked);
  }
  EXPECT_GE(report.latency.mean() * static_cast<double>(report.latency.count()), waited);
}

// The store keeps answering, but the patience ends before the backlog does.
TEST_F(LoadTest, OverloadLeavesNothingUnanswered) {
  test::fill(pool, store, 1);
  pool.start();
  Load load(io, {.rate = 1e6, .length = std::chrono::hours(1), .patience = std::chrono::seconds(0), .max_in_flight = 1},
            [this](Request request, auto done) { pool.submit(std::move(request), std::move(done)); });
  bool over = false;
  load.start([&] { over = true; });
  for (int arrival = 0; arrival < 100; ++arrival) io.run_one();
  load.stop();
  while (!over) {
    store.answer_next();
    if (!over) io.run_one();
  }
  const LoadReport report = load.take();
  EXPECT_EQ(report.unanswered, 0U);
  EXPECT_GT(report.turned_away, 0U);
  for (std::size_t at = 1; at < report.history.size(); ++at)
    EXPECT_GE(report.history[at].asked, report.history[at - 1].answered);
}

}  // namespace
}  // namespace parley::store
