// Who gets which session, and what becomes of requests that are given up.
#include "net/store/gateway/session_pool.hpp"

#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "tests/net/store/fake_session.hpp"

namespace parley::store {
namespace {

class SessionPoolTest : public testing::Test {
 protected:
  SessionPool::Ticket submit(Call call, const std::string& name, const std::string& value = {}) {
    return pool_.submit({call, {name, value, {}}}, [this](const Answer& answer) { heard_.push_back(answer.text); });
  }

  test::FakeStore store_;
  SessionPool pool_{[](const std::string&) {}};
  std::vector<std::string> heard_;
};

TEST_F(SessionPoolTest, RequestsWaitInOrderForAFreeSession) {
  test::fill(pool_, store_, 2);
  submit(Call::kPut, "a", "1");  // before the start
  pool_.start();
  submit(Call::kPut, "a", "2");
  submit(Call::kGet, "a");
  EXPECT_EQ(store_.pending.size(), 2U);
  EXPECT_EQ(pool_.metrics().waiting, 1U);
  while (store_.answer_next()) continue;
  EXPECT_EQ(heard_, (std::vector<std::string>{"1", "2", "2"}));
  EXPECT_EQ(pool_.metrics().answered, 3U);
  EXPECT_EQ(pool_.metrics().busy, 0U);
}

// The answer belongs to nobody who is here now.
TEST_F(SessionPoolTest, WhatWasUnderWayBeforeARestartEndsFirst) {
  test::fill(pool_, store_, 1, true);
  pool_.start();
  submit(Call::kPut, "a", "1");
  EXPECT_EQ(store_.pending.size(), 1U);
  ASSERT_TRUE(store_.answer_next());
  EXPECT_TRUE(heard_.empty());
  ASSERT_TRUE(store_.answer_next());
  EXPECT_EQ(heard_, std::vector<std::string>{"1"});
}

TEST_F(SessionPoolTest, GivingUpTellsWhetherItCanHaveHappened) {
  test::fill(pool_, store_, 1);
  pool_.start();
  const auto asked = submit(Call::kPut, "a", "1");
  const auto waiting = submit(Call::kPut, "a", "2");
  EXPECT_FALSE(pool_.give_up(asked));
  EXPECT_TRUE(pool_.give_up(waiting));
  EXPECT_EQ(pool_.metrics().unanswered, 2U);
  while (store_.answer_next()) continue;
  EXPECT_EQ(pool_.metrics().unanswered, 0U) << "the cluster answers, though nobody waits for it";
  EXPECT_TRUE(heard_.empty());
  EXPECT_EQ(store_.texts["a"], "1");
  submit(Call::kGet, "a");
  ASSERT_TRUE(store_.answer_next());
  EXPECT_EQ(heard_, std::vector<std::string>{"1"});
}

}  // namespace
}  // namespace parley::store
