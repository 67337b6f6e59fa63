#include "net/tcp/catch_up.hpp"

#include <gtest/gtest.h>

#include "tests/cli/temp_folder.hpp"

namespace parley::tcp {
namespace {

// Server 0 of four, which are all connected.
class CatchingUp : public testing::Test {
 protected:
  void start(bool is_empty) {
    if (is_empty) folder_.write("mark", "");
    metrics_.transport.peers.assign(4, {.up = true});
    catch_up_.emplace(0, StakeQuorum{{1, 1, 1, 1}, 3}, folder_.path() / "mark",
                      [this](PeerIndex, ByteView notice) { question_.assign(notice.begin(), notice.end()); });
    EXPECT_FALSE(is_done_at(0));
  }

  void answer(std::initializer_list<std::uint64_t> ends) {
    PeerIndex peer = 0;
    for (const std::uint64_t end : ends)
      catch_up_->take_answer(++peer, answer_about_log(question_, {{"log_end", end}}));
  }

  bool is_done_at(std::uint64_t end, Duration later = {}) {
    metrics_.gauges = {{"log_end", end}};
    catch_up_->advance(metrics_, now_);
    catch_up_->advance(metrics_, now_ += later);
    return catch_up_->is_done();
  }

  cli::TempFolder folder_;
  NodeMetrics metrics_;
  std::optional<CatchUp> catch_up_;
  Bytes question_;
  TimePoint now_;
};

TEST_F(CatchingUp, AwaitsTheLongestLogAndItsOwnDisk) {
  start(true);
  answer({0, 8, 9});
  EXPECT_FALSE(is_done_at(7, CatchUp::kPatience));
  EXPECT_FALSE(is_done_at(8));
  metrics_.log = {.entries = 5, .waiting = 1};
  EXPECT_FALSE(is_done_at(9));
  metrics_.log = {.entries = 6, .waiting = 1};
  EXPECT_TRUE(is_done_at(9));
}

TEST_F(CatchingUp, OneFalseAnswerOnlyDelaysIt) {
  start(true);
  answer({8, UINT64_MAX, 8});
  EXPECT_TRUE(is_done_at(8, CatchUp::kPatience));
}

TEST_F(CatchingUp, SilenceCountsOnlyOnceItHasCaughtUpBefore) {
  start(true);
  start(false);
  EXPECT_FALSE(is_done_at(3, CatchUp::kPatience));
  answer({3, 3, 3});
  EXPECT_TRUE(is_done_at(3));
  start(false);
  EXPECT_TRUE(is_done_at(3, CatchUp::kPatience));
}

TEST_F(CatchingUp, IgnoresAnswersToAnEarlierProcessAndOtherBytes) {
  start(true);
  const Bytes earlier = question_;
  start(true);
  question_ = earlier;
  answer({0, 0, 0});
  EXPECT_FALSE(is_done_at(0, CatchUp::kPatience));
  for (std::size_t size = 0; size < earlier.size(); ++size)
    EXPECT_TRUE(answer_about_log(ByteView(earlier).first(size), metrics_.gauges).empty());
  EXPECT_TRUE(answer_about_log(answer_about_log(earlier, metrics_.gauges), metrics_.gauges).empty());
}

}  // namespace
}  // namespace parley::tcp
