#include "checker/history/transactions/anomaly.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <set>

namespace parley::txn {
namespace {

// From the gravest to the mildest.
constexpr std::array<std::pair<const char*, const char*>, 6> kCycleClasses{
    {{"G0", "writes took effect in contradictory orders"},
     {"G1c", "information flows in a circle"},
     {"fractured-read", "a transaction saw only some of another's writes"},
     {"G-single", "a transaction missed a write that precedes it"},
     {"G-nonadjacent", "transactions saw writes in contradictory orders"},
     {"G2-item", "transactions missed each other's writes"}}};

bool has_kind(const Cycle& cycle, Reason::Kind kind) {
  return std::ranges::any_of(cycle, [&](const Dependency& edge) { return edge.reason.kind == kind; });
}

// An index into kCycleClasses.
std::size_t class_of(const Cycle& cycle) {
  const auto misses = [&](std::size_t at) { return cycle[at % cycle.size()].reason.kind == Reason::Kind::kReadWrite; };
  std::size_t count = 0;
  for (std::size_t at = 0; at < cycle.size(); ++at) {
    if (misses(at) && misses(at + 1)) return 5;
    if (misses(at)) ++count;
  }
  if (count > 0) return count == 1 ? 3 : 4;
  if (has_kind(cycle, Reason::Kind::kVisible)) return 2;
  return has_kind(cycle, Reason::Kind::kWriteRead) ? 1 : 0;
}

std::string transaction_line(const History& history, Id id) {
  constexpr std::size_t kMaxBytes = 1000;
  std::string steps;
  for (const Step& step : history.steps_of(history.transactions[id])) {
    const bool is_full = steps.size() > kMaxBytes;
    steps.append(steps.empty() ? "" : ", ") += is_full ? "..." : history.step_text(history.transactions[id], step);
    if (is_full) break;
  }
  return fmt::format("  {} ({}): {}", history.name_of(id), history.origin_of(id), steps);
}

}  // namespace

Anomaly anomaly_of(std::vector<Cycle> cycles) {
  std::iter_swap(cycles.begin(), std::ranges::max_element(cycles, {}, class_of));
  std::set<Id> involved;
  std::string suffix;
  for (const Cycle& cycle : cycles) {
    for (const Dependency& edge : cycle) involved.insert({edge.from, edge.reason.witness});
    if (has_kind(cycle, Reason::Kind::kRealTime)) suffix = "-realtime";
    if (has_kind(cycle, Reason::Kind::kSession) && suffix.empty()) suffix = "-process";
  }
  involved.erase(kNoId);
  const auto [name, summary] = kCycleClasses.at(class_of(cycles.front()));
  return {name + suffix, summary, {involved.begin(), involved.end()}, std::move(cycles)};
}

Anomaly as_cursor_anomaly(Anomaly anomaly) {
  anomaly.name = "G-cursor";
  anomaly.summary = "a key changed between a transaction's read of it and its own write";
  return anomaly;
}

std::string_view label_of(const Reason& reason) {
  constexpr std::array<std::string_view, 7> kLabels{"", "ww", "wr", "rw", "ww", "process", "realtime"};
  return kLabels.at(static_cast<std::size_t>(reason.kind));
}

std::string explain(const History& history, const Dependency& dependency) {
  using Kind = Reason::Kind;
  const Reason& reason = dependency.reason;
  const std::string from = history.name_of(dependency.from);
  const std::string to = history.name_of(dependency.to);
  if (reason.kind == Kind::kSession) return fmt::format("one client ran {} and then {}", from, to);
  if (reason.kind == Kind::kRealTime) return fmt::format("{} completed before {} began", from, to);
  const std::string key = history.key_text(history.items[reason.after].key);
  const std::string before = reason.before == kNoId ? "nil" : history.value_text(reason.before);
  const std::string after = history.value_text(reason.after);
  const char* const wrote = history.has_lists ? "appended" : "wrote";
  if (reason.kind == Kind::kWriteRead)
    return fmt::format("{} {} {} to key {}, and {} read it", from, wrote, after, key, to);
  if (reason.kind == Kind::kWriteWrite)
    return fmt::format("{} {} {} to key {} before {} {} {}", from, wrote, before, key, to, wrote, after);
  if (reason.kind == Kind::kVisible)
    return fmt::format("{} saw {}, which wrote {} to key {}, yet read {}'s {} there", history.name_of(reason.witness),
                       from, before, key, to, after);
  if (history.has_lists) return fmt::format("{} read key {} without the {} that {} appended", from, key, after, to);
  return fmt::format("{} read {} from key {}, and so missed {}'s newer {}", from,
                     reason.before == kNoId ? "the initial value" : before, key, to, after);
}

std::string assumptions_of(const History& history, const Cycle& cycle) {
  std::string text;
  for (const auto& [from, to, reason] : cycle)
    if (reason.is_assumed)
      text += fmt::format("{} key {} got {} before {}", text.empty() ? "If" : ", and",
                          history.key_text(history.items[reason.after].key), history.value_text(reason.before),
                          history.value_text(reason.after));
  return text;
}

std::vector<std::string> lines_of(const History& history, const Anomaly& anomaly) {
  constexpr std::size_t kMaxLines = 200;
  std::vector<std::string> lines{anomaly.name + ": " + anomaly.summary};
  for (const Id id : anomaly.transactions)
    if (lines.size() < kMaxLines / 2) lines.push_back(transaction_line(history, id));
  if (anomaly.cycles.size() > 1) lines.emplace_back("  Every order of the writes gives a cycle.");
  for (const Cycle& cycle : anomaly.cycles) {
    const std::string assumed = assumptions_of(history, cycle);
    lines.push_back("  " + (assumed.empty() ? "Each must precede the next" : assumed) + ':');
    for (const Dependency& edge : cycle)
      lines.push_back(fmt::format("    {} -{}-> {}: {}", history.name_of(edge.from), label_of(edge.reason),
                                  history.name_of(edge.to), explain(history, edge)));
  }
  if (lines.size() <= kMaxLines) return lines;
  lines[kMaxLines - 1] = fmt::format("  and {} more lines", lines.size() - kMaxLines + 1);
  lines.resize(kMaxLines);
  return lines;
}

}  // namespace parley::txn
