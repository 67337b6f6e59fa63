#include "cli/report/live_table.hpp"

#include <algorithm>
#include <cstdio>
#include <fmt/format.h>

namespace parley::cli {
namespace {

using nlohmann::json;

constexpr double kPause = 0.5;
constexpr std::size_t kMostLines = 20;

double rate(const json& before, const json& now, const char* name, double elapsed) {
  const double then = before.is_object() ? before.value(name, 0.0) : 0.0;
  return elapsed > 0 ? std::max(0.0, now.value(name, 0.0) - then) / elapsed : 0;
}

std::string state_of(const json& status) {
  std::string text;
  const json state = status.value("state", json::object());
  for (const auto& [name, value] : state.items())
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, value.dump());
  return text;
}

}  // namespace

std::vector<std::string> table_lines(const std::vector<json>& before, const std::vector<json>& statuses, double elapsed,
                                     std::size_t most) {
  std::vector<std::string> lines{fmt::format("{:>7} {:>9} {:>10} {:>5} {:>8}  {}", "process", "outputs/s", "messages/s",
                                             "peers", "rejected", "state")};
  for (std::size_t id = 0; id < std::min(most, statuses.size()); ++id) {
    const json& now = statuses[id];
    if (!now.is_object()) {
      lines.push_back(fmt::format("{:>7} down", id));
      continue;
    }
    const json then = id < before.size() ? before[id] : json();
    lines.push_back(fmt::format("{:>7} {:>9.0f} {:>10.0f} {:>5} {:>8}  {}", id, rate(then, now, "outputs", elapsed),
                                rate(then, now, "delivered", elapsed), now.value("peers_up", 0),
                                now.value("rejected", 0), state_of(now)));
  }
  if (statuses.size() > most) lines.push_back(fmt::format("{:>7} more", statuses.size() - most));
  return lines;
}

LiveTable::~LiveTable() {
  clear();
}

void LiveTable::clear() {
  if (lines_ > 0) fmt::print(stderr, "\x1b[{}A\x1b[J", lines_);
  lines_ = 0;
}

// Lines are cut off at the terminal's edge, not wrapped: one that is wrapped would not be cleared.
void LiveTable::show(const std::vector<json>& statuses, double seconds, std::uint32_t kills) {
  if (drawn_at_ >= 0 && seconds - drawn_at_ < kPause) return;
  clear();
  fmt::print(stderr, "\x1b[?7l{:.0f} s, {} kills\n", seconds, kills);
  const std::vector<std::string> lines = table_lines(before_, statuses, seconds - std::max(drawn_at_, 0.0), kMostLines);
  for (const std::string& line : lines) fmt::print(stderr, "{}\n", line);
  fmt::print(stderr, "\x1b[?7h");
  lines_ = lines.size() + 1;
  before_ = statuses;
  drawn_at_ = seconds;
}

}  // namespace parley::cli
