// Checks each log against all that the whole history reveals of it.
#include <algorithm>
#include <fmt/format.h>
#include <set>

#include "checker/history/kafka/history.hpp"
#include "checker/history/kv_history.hpp"

namespace parley::kafka {
namespace {

enum Property : std::uint8_t { kValidity, kUniqueOffsets, kLogOrder, kDelivery, kCommittedOffsets };

std::string entry_text(const Entry& entry) {
  return fmt::format("message {} at offset {} (line {})", history::printable_value(entry.message), entry.offset,
                     entry.line);
}

class LogCheck {
 public:
  LogCheck(std::string_view key, const Log& log, const std::vector<std::uint64_t>& moments,
           std::vector<Result>& results)
      : key_(key), log_(log), moments_(moments), results_(results) {}

  void run() {
    for (const auto& [process, entries] : log_.acknowledged)
      for (const Entry& entry : entries) place(entry);
    for (const Poll& poll : log_.polls)
      for (const Entry& entry : poll.entries) place(entry);
    for (const Poll& poll : log_.polls) check_poll(poll);
    find_reach();
    for (const auto& [process, entries] : log_.acknowledged) check_sends(entries);
    check_listings();
  }

 private:
  void report(Property property, const std::string& why, Verdict verdict = Verdict::kViolated) {
    Result& result = results_[property];
    if (result.verdict == Verdict::kViolated || result.verdict == verdict) return;
    result.verdict = verdict;
    result.note = fmt::format("key {}: {}", history::printable_value(key_), why);
  }

  const Entry* first_within(std::int64_t first, std::int64_t end) const {
    const auto entry = by_offset_.lower_bound(first);
    return entry != by_offset_.end() && entry->first < end ? entry->second : nullptr;
  }

  void place(const Entry& entry) {
    const std::size_t sends = log_.sends.contains(entry.message) ? log_.sends.at(entry.message).size() : 0;
    if (sends == 0) report(kValidity, entry_text(entry) + " was never sent, or its send was refused");
    const auto [there, is_new] = by_offset_.try_emplace(entry.offset, &entry);
    if (there->second->message != entry.message)
      report(kUniqueOffsets, entry_text(entry) + " contradicts " + entry_text(*there->second));
    if (!is_new) return;
    std::vector<const Entry*>& copies = by_message_[entry.message];
    copies.push_back(&entry);
    if (copies.size() > std::max<std::size_t>(sends, 1))
      report(kUniqueOffsets, entry_text(entry) + " repeats " + entry_text(*copies.front()));
  }

  void check_listings() {
    std::map<std::uint64_t, std::int64_t> committed{{0, -1}};  // by moment: the greatest offset so far
    for (const auto& [invoked, offset] : log_.commits) {
      std::int64_t& known = committed.try_emplace(moments_[invoked], offset).first->second;
      known = std::max(known, offset);
    }
    for (std::int64_t greatest = -1; auto& [moment, offset] : committed) offset = greatest = std::max(greatest, offset);
    for (const Listing& listing : log_.listings) {
      const std::int64_t greatest = std::prev(committed.upper_bound(moments_[listing.returned]))->second;
      if (const Entry* missed = first_within(greatest + 1, listing.offset))
        report(kCommittedOffsets, fmt::format("line {} lists offset {} before any client has committed {}",
                                              listing.line, listing.offset, entry_text(*missed)));
    }
  }

  bool is_sent_by(const Entry& entry, Event returned) const {
    const auto is_earlier = [&](Event invoked) { return moments_[invoked] <= moments_[returned]; };
    return log_.sends.contains(entry.message) && std::ranges::any_of(log_.sends.at(entry.message), is_earlier);
  }

  // A consumer that asks for later offsets says nothing about earlier ones.
  bool is_passed(std::int64_t offset) const { return std::prev(reach_.upper_bound(offset))->second > offset; }

  void find_reach() {
    for (const Poll& poll : log_.polls) {
      std::int64_t& last = reach_.try_emplace(poll.from.value_or(INT64_MIN), INT64_MIN).first->second;
      last = std::max(last, poll.entries.back().offset);
    }
    for (std::int64_t greatest = INT64_MIN; auto& [from, last] : reach_) last = greatest = std::max(greatest, last);
  }

  void check_poll(const Poll& poll) {
    std::int64_t next = poll.from.value_or(poll.entries.front().offset);
    for (const Entry& entry : poll.entries) {
      if (!is_sent_by(entry, poll.returned)) report(kValidity, entry_text(entry) + " is polled before it is sent");
      if (entry.offset < next) report(kLogOrder, "a poll goes back to " + entry_text(entry));
      if (const Entry* skipped = first_within(next, entry.offset))
        report(kLogOrder, fmt::format("the poll of line {} skips {}", entry.line, entry_text(*skipped)));
      polled_.insert(entry.offset);
      next = entry.offset + 1;
    }
  }

  // A message that consumers have passed is lost. One at the end of its log may only be late.
  void check_sends(const std::vector<Entry>& entries) {
    for (std::size_t at = 0; at < entries.size(); ++at) {
      const Entry& entry = entries[at];
      if (at > 0 && entry.offset < entries[at - 1].offset)
        report(kLogOrder, "one process sent " + entry_text(entries[at - 1]) + " and then " + entry_text(entry));
      if (polled_.contains(entry.offset)) continue;
      if (!is_passed(entry.offset)) {
        report(kDelivery, "the history ends before a poll returns " + entry_text(entry), Verdict::kUnknown);
      } else {
        report(kDelivery, "polls return later messages, but never " + entry_text(entry));
      }
    }
  }

  std::string_view key_;
  const Log& log_;
  const std::vector<std::uint64_t>& moments_;
  std::vector<Result>& results_;
  std::map<std::int64_t, const Entry*> by_offset_;
  std::map<std::string_view, std::vector<const Entry*>> by_message_;
  std::set<std::int64_t> polled_;
  std::map<std::int64_t, std::int64_t> reach_{{INT64_MIN, INT64_MIN}};  // how far polls from here or before have got
};

}  // namespace

std::vector<Result> check_logs(const HistoryFile& history) {
  std::vector<Result> results{{"validity"}, {"unique_offsets"}, {"log_order"}, {"delivery"}, {"committed_offsets"}};
  bool has_polls = false;
  bool has_listings = false;
  for (const auto& [key, log] : history.logs) {
    LogCheck(key, log, history.moments, results).run();
    has_polls |= !log.polls.empty();
    has_listings |= !log.listings.empty();
  }
  if (!has_listings) results.pop_back();  // Jepsen does not record them
  for (Result& result : results)
    if (!has_polls && result.verdict == Verdict::kHolds)
      result = {result.property, Verdict::kUnknown, "never tested: it needs a poll that returns a message"};
  return results;
}

}  // namespace parley::kafka
