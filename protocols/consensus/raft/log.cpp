#include "protocols/consensus/raft/log.hpp"

#include <algorithm>

#include "support/check.hpp"

namespace parley::raft {

Entries Log::slice(Index after, std::size_t most) const {
  const std::size_t count = std::min<std::size_t>(most, last_index() - after);
  const auto first = entries.begin() + static_cast<std::ptrdiff_t>(after - base);
  return Entries(first, first + static_cast<std::ptrdiff_t>(count));
}

Index conflict_hint(const Log& log, Index prev_index) {
  if (!log.contains(prev_index)) return log.last_index();
  const Term conflicting = log.term_at(prev_index);
  Index first = prev_index;
  while (first > log.base && log.term_at(first) == conflicting) --first;
  return first;
}

std::size_t common_prefix(const Log& log, Index prev_index, std::span<const Entry> entries) {
  std::size_t held = 0;
  while (held < entries.size() && log.contains(prev_index + held + 1) &&
         log.term_at(prev_index + held + 1) == entries[held].term)
    ++held;
  return held;
}

void replace_after(Log& log, Index after, std::span<const Entry> entries) {
  check(log.contains(after), "entries are put behind the end of a Raft log: a record before them is missing");
  while (log.last_index() > after) log.entries.pop_back();
  for (const Entry& entry : entries) log.entries.push_back(entry);
}

void discard(Log& log, Index keep_after, Index index, Term term) {
  if (!log.contains(index) || log.term_at(index) != term) {
    log = {{}, index, term};
    return;
  }
  const Term last = log.term_at(keep_after);
  log.entries.erase(log.entries.begin(), log.entries.begin() + static_cast<std::ptrdiff_t>(keep_after - log.base));
  log.base = keep_after;
  log.base_term = last;
}

}  // namespace parley::raft
