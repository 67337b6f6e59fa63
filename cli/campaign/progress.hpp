// Shows on standard error how a campaign stands: a line that a terminal keeps current, or one per minute in a log.
#pragma once

#include <mutex>
#include <thread>

#include "support/cpu_clock.hpp"
#include "verbs/driver/journal.hpp"

namespace parley::cli {

class CampaignProgress {
 public:
  CampaignProgress(const driver::Budget& budget, const driver::Journal& journal, bool is_quiet);

  void update(const driver::Journal& journal);
  // A line that stays.
  void announce(const std::string& text);

 private:
  void show_until(const std::stop_token& over);
  std::string line() const;

  driver::Budget budget_;
  bool is_quiet_;
  bool is_terminal_;
  double begun_ = support::steady_seconds();
  driver::Spent at_first_;
  std::mutex mutex_;
  driver::Spent spent_;
  std::uint64_t runs_ = 0;
  std::ptrdiff_t findings_ = 0;
  bool is_shrinking_ = false;
  std::jthread thread_;
};

}  // namespace parley::cli
