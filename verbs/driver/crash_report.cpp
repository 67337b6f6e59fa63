#include "verbs/driver/crash_report.hpp"

#include <cctype>

#include "support/text_file.hpp"
#include "verbs/driver/cause.hpp"
#include "verbs/driver/source_places.hpp"

namespace parley::driver {
namespace {

// An unindented line, and the stack below it.
struct LogEntry {
  std::string_view head;
  std::vector<std::string_view> frames = {};
};

std::vector<LogEntry> entries_of_log(std::string_view log) {
  std::vector<LogEntry> entries;
  while (!log.empty()) {
    const std::string_view line = support::take_line(log);
    if (support::trim(line).empty()) continue;
    if (entries.empty() || (line.front() != ' ' && line.front() != '\t')) {
      entries.push_back({line});
      continue;
    }
    // Go indents only the second line of each frame.
    if (line.find(".go:") != std::string_view::npos && entries.size() > 1 && entries.back().frames.empty())
      entries.pop_back();
    entries.back().frames.push_back(line);
  }
  return entries;
}

bool mentions_any(std::string_view line, std::initializer_list<std::string_view> words) {
  std::string lower(line);
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return std::ranges::any_of(words, [&](std::string_view word) { return lower.find(word) != std::string::npos; });
}

bool announces_failure(const LogEntry& entry) {
  return mentions_any(entry.head, {"panic", "fatal", "assert", "exception", "traceback", "check failed", "crashed",
                                   "terminate called", "sanitizer:"});
}

// The last announcement and those close before it, since one failure causes others. A healthy program logs errors too,
// so those count only at the very end.
std::set<std::size_t> headings_of_report(const std::vector<LogEntry>& entries) {
  constexpr std::size_t kLongestGap = 8;
  constexpr std::size_t kLastEntries = 5;
  std::set<std::size_t> headings;
  for (std::size_t at = entries.size(); at-- > 0 && (headings.empty() || *headings.begin() - at <= kLongestGap);)
    if (announces_failure(entries[at])) headings.insert(at);
  if (!headings.empty() && entries.size() - *headings.rbegin() <= kLastEntries) return headings;
  for (std::size_t at = entries.size() - std::min(entries.size(), kLastEntries); at < entries.size(); ++at)
    if (mentions_any(entries[at].head, {"error", "fail"})) headings.insert(at);
  return headings;
}

// Those of the first entry that has any. Later stacks are of other threads, which may be anywhere.
std::vector<SourcePlace> places_from(std::span<const LogEntry> entries) {
  constexpr std::size_t kFarthest = 4;
  for (const LogEntry& entry : entries.first(std::min(entries.size(), kFarthest))) {
    std::vector<SourcePlace> places = source_places_in(entry.head);
    for (const std::string_view frame : entry.frames)
      std::ranges::move(source_places_in(frame), std::back_inserter(places));
    if (entry.head.ends_with("(most recent call last):")) std::ranges::reverse(places);
    if (!places.empty()) return places;
  }
  return {};
}

}  // namespace

std::set<std::string> crash_report_in(std::string_view log) {
  const std::vector<LogEntry> entries = entries_of_log(log);
  if (entries.empty()) return {"an empty log"};
  Cause cause;
  std::vector<std::string> names;
  for (const std::size_t at : headings_of_report(entries)) {
    const bool goes_on = entries[at].head.ends_with(':') && at + 1 < entries.size();
    if (!goes_on || entries[at].frames.empty()) cause.add_message(entries[at].head);
    if (goes_on) cause.add_message(entries[at + 1].head);
    const std::vector<SourcePlace> places = places_from(std::span(entries).subspan(at));
    if (places.empty() && !entries[at].frames.empty()) cause.add_message(entries[at].frames.front());
    for (const SourcePlace& place : places)
      if (std::string name = name_place(place); std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  if (!names.empty()) cause.add_need(need_of_places(names));
  return cause.needs;
}

std::set<std::string> crash_symptom_in(std::string_view log) {
  Cause symptom{"", crash_report_in(log)};
  if (symptom.needs.empty()) symptom.add_message(entries_of_log(log).back().head);
  return symptom.needs;
}

}  // namespace parley::driver
