#include "cli/campaign/progress.hpp"

#include <condition_variable>
#include <cstdio>
#include <fmt/format.h>
#include <unistd.h>

#include "cli/report/campaign_page.hpp"
#include "explain/views/diagram.hpp"
#include "support/cpu_clock.hpp"

namespace parley::cli {
namespace {

constexpr const char* kClearLine = "\r\033[K";

// Unlike fmt::print, it does not throw when the log's disk is full.
void tell(const std::string& text) {
  std::fputs(text.c_str(), stderr);
}

}  // namespace

CampaignProgress::CampaignProgress(const driver::Budget& budget, const driver::Journal& journal, bool is_quiet)
    : budget_(budget), is_quiet_(is_quiet), is_terminal_(isatty(STDERR_FILENO) != 0), at_first_(journal.of_budget) {
  update(journal);
  if (!is_quiet) thread_ = std::jthread([this](const std::stop_token& over) { show_until(over); });
}

void CampaignProgress::update(const driver::Journal& journal) {
  const std::lock_guard lock(mutex_);
  spent_ = journal.of_budget;
  runs_ = journal.total.runs;
  is_shrinking_ =
      !journal.groups.empty() && !journal.groups.back().is_shrunk && journal.groups.back().last_run == runs_;
  findings_ = std::ranges::count_if(journal.groups, &driver::Group::is_violation) - (is_shrinking_ ? 1 : 0);
}

void CampaignProgress::announce(const std::string& text) {
  const std::lock_guard lock(mutex_);
  if (!is_quiet_) tell(fmt::format("{}parley: {}\n", is_terminal_ ? kClearLine : "", explain::printable(text)));
}

std::string CampaignProgress::line() const {
  const double seconds = support::steady_seconds() - begun_;
  const double rate = static_cast<double>(spent_.runs - at_first_.runs) / seconds;
  const double share = std::min(1.0, budget_.share_of({spent_.runs, spent_.effort, at_first_.seconds + seconds}));
  const double gained = share - budget_.share_of(at_first_);
  const std::string text = fmt::format("{} in {}, {:.{}f} per second, {}; ", counted(runs_, "run"),
                                       rough_duration(at_first_.seconds + seconds), rate, rate < 10 ? 2 : 0,
                                       counted(static_cast<std::uint64_t>(findings_), "finding"));
  if (is_shrinking_) return text + "shrinking a violation";
  return text + fmt::format("{:.0f} % left{}", 100 * (1 - share),
                            gained > 0 ? ", about " + rough_duration((1 - share) * seconds / gained) : "");
}

void CampaignProgress::show_until(const std::stop_token& over) {
  const std::chrono::seconds pause(is_terminal_ ? 1 : 60);
  std::condition_variable_any never;
  std::unique_lock lock(mutex_);
  bool has_shown = false;
  while (!never.wait_for(lock, over, pause, [&] { return over.stop_requested(); })) {
    tell(is_terminal_ ? kClearLine + line() + '\r' : "parley: " + line() + '\n');
    has_shown = true;
  }
  if (is_terminal_ && has_shown) tell(kClearLine);
}

}  // namespace parley::cli
