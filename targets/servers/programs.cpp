#include "targets/servers/programs.hpp"

#include <csignal>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "net/foreign/json_scan.hpp"

namespace parley::servers {
namespace {

// Some servers colour their logs even on a pipe.
std::string without_colours(std::string line) {
  for (std::size_t at = 0; (at = line.find("\033[", at)) != std::string::npos;) {
    const std::size_t end = line.find_first_not_of("0123456789;", at + 2);
    if (end != std::string::npos && line[end] == 'm') {
      line.erase(at, end + 1 - at);
    } else {
      ++at;
    }
  }
  return line;
}

}  // namespace

std::string Program::name() const {
  return fmt::format("{} of n{}", std::filesystem::path(words[0]).filename().string(), node);
}

bool Program::has_crashed() const {
  constexpr int kGoPanic = 2;
  constexpr int kRustPanic = 101;
  constexpr int kSignalled = 128;  // a shell adds the signal that ended its child
  const std::string how = end.value_or("");
  const std::int64_t number = foreign::integer_of(how.substr(how.rfind(' ') + 1)).value_or(0);
  const std::int64_t status = how.starts_with("was killed") ? kSignalled + number : number;
  return status == kGoPanic || status == kRustPanic ||
         (status > kSignalled && status < kSignalled + NSIG && status != kSignalled + SIGTERM);
}

std::string Program::account() const {
  const std::string how = !end ? "is still running" : end->empty() ? "exited with status 0" : *end;
  return fmt::format("{} {}{}{}", name(), how, last_lines.empty() ? "" : "\n  ", fmt::join(last_lines, "\n  "));
}

std::string Program::note_line(std::string printed) {
  constexpr std::size_t kLastLines = 12;
  constexpr std::size_t kTailBytes = 1 << 20;  // Go may print the stacks of all goroutines
  std::string line = without_colours(std::move(printed));
  if (log_tail.append(line).append("\n").size() > 2 * kTailBytes) log_tail.erase(0, log_tail.size() - kTailBytes);
  // A stack would hide the reason for a crash. Java indents each frame, and Go the second of its two lines.
  if (line.starts_with('\t') && line.find(".go:") != std::string::npos && !last_lines.empty()) last_lines.pop_back();
  if (!line.empty() && !line.starts_with('\t')) last_lines.push_back(foreign::excerpt(line, 300));
  if (last_lines.size() > kLastLines) last_lines.pop_front();
  return line;
}

std::uint32_t Programs::start(Program program, Time now) {
  const auto number = static_cast<std::uint32_t>(programs_.size());
  program.started = now;
  for (const auto& [name, value] :
       upgraded_.contains(program.node) ? description_.upgraded_environment : description_.environment)
    cluster_.order(Order::kSetVariable, 0, 0, {name, value});
  cluster_.order(Order::kStart, program.role >= Role::kPrepare ? description_.settings.nodes : program.node, number,
                 program.words);
  record_({now, Event::Kind::kProcess, program.node, fmt::format("start {}", fmt::join(program.words, " "))});
  programs_.push_back(std::move(program));
  return number;
}

std::vector<std::uint32_t> Programs::running_servers(std::uint32_t node) const {
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t number = 0; number < programs_.size(); ++number)
    if (const Program& one = programs_[number]; one.role == Role::kServer && one.node == node && !one.end)
      numbers.push_back(number);
  return numbers;
}

void Programs::note_crash(std::uint32_t node) {
  for (const std::uint32_t number : running_servers(node)) programs_[number].end = "was killed";
  std::erase_if(restarts_, [node](const auto& entry) { return entry.second.node == node; });
}

void Programs::restart_at(Time time, const Program& server, int failed_starts) {
  restarts_.emplace(time, Program{Role::kServer, server.node, server.words, failed_starts});
}

void Programs::act(Time now) {
  while (next_due() <= now) start(restarts_.extract(restarts_.begin()).mapped(), now);
}

// What the sandbox has refused the program just before its end. Many servers try IPv6, say, and do without it, so a
// refusal that the same program has outlived is no excuse.
std::string Programs::fatal_refusal(const Program& program, Time now) const {
  constexpr Time kOutlived = time_of(5);
  for (const auto& refusal : program.refusals) {
    const auto has_outlived = [&](const Program& other) {
      const auto same = other.refusals.find(refusal.first);
      if (other.words[0] != program.words[0] || same == other.refusals.end()) return false;
      return same->second + kOutlived < now || same->second < program.started;
    };
    if (std::ranges::none_of(programs_, has_outlived)) return refusal.first;
  }
  return {};
}

}  // namespace parley::servers
