#include "tracer/cluster/cluster.hpp"

#include <chrono>
#include <fmt/format.h>
#include <sys/wait.h>

#include "tracer/cluster/refusals.hpp"
#include "tracer/disk/offline.hpp"

namespace parley::tracer {
namespace {

std::vector<char*> items_of(std::string& text) {
  std::vector<char*> items;
  for (std::size_t at = 0; at < text.size(); at = text.find('\0', at) + 1) items.push_back(&text[at]);
  items.push_back(nullptr);
  return items;
}

}  // namespace

Cluster::Cluster(const SandboxOptions& options)
    : servers_(options.servers),
      links_(servers_ + 1, options.seed, options.edition),
      packets_(links_),
      pauses_(servers_ + 1),
      writes_(servers_ + 1),
      syncs_(servers_ + 1) {}

void Cluster::obey(const foreign::Frame<Order>& order) {
  const std::uint32_t host = active_ = order.subject;
  const auto program = static_cast<std::uint32_t>(order.value);
  std::string text = order.text;
  switch (order.kind) {
    case Order::kShow:
      return show_temporary(text, servers_ + 1);
    case Order::kSetVariable:
      return set_variable(items_of(text)[0], items_of(text)[1], own_entries_);
    case Order::kRewriteFile:
      affect(order.kind, host, 0);
      [[fallthrough]];
    case Order::kWriteFile: {
      const std::filesystem::path path = foreign::host_folder(host) + '/' + items_of(text)[0];
      create_directories(path.parent_path());
      if (!(std::ofstream(path) << items_of(text)[1])) throw EnvironmentError("cannot be given " + path.string());
      return;
    }
    case Order::kReadAssertions:
      return void(reads_assertions_ = true);
    case Order::kStart:
      if (reads_assertions_) assertions_.try_emplace(program, program);
      links_.ends[host].has_power = true;
      return start(host, program, items_of(text).data());
    case Order::kFeed:
      return feed(program, text);
    case Order::kTerminate:
      return terminate(program);
    case Order::kSaveDisk:
    case Order::kRestoreDisk:
    case Order::kFlipBit:
      return change_folder(order);
    case Order::kRun:
      return run(kBeginning + static_cast<Nanos>(order.value));
    case Order::kSyncDisk:
      return sync_disk(host);
    case Order::kFinish:
      return finish();
    default:
      if (order.kind == Order::kKill || order.kind == Order::kCutPower) flush_output(host);
      change(order.kind, host, order.value);
      affect(order.kind, host, order.value);
      if (order.kind != Order::kCutPower) return;
      clear_memory_folders(host);
      if (has_temporary_data(host))
        report(Report::kNote, host, "power cuts spared a server's files in /tmp; only {data} loses unsynced writes");
  }
}

void Cluster::change_folder(const foreign::Frame<Order>& order) {
  const std::string folder = foreign::host_folder(order.subject);
  const std::string saved = folder + "-saved";
  if (order.kind == Order::kSaveDisk) return replace_contents(saved, folder);
  affect(order.kind, order.subject, 0);
  if (order.kind == Order::kRestoreDisk) return replace_contents(folder, saved);
  std::string text = order.text;
  const std::vector<char*> items = items_of(text);
  const std::string place =
      flip_bit(folder, items[0], {items.begin() + 1, items.end() - 1}, Rng(static_cast<std::uint64_t>(order.value)));
  if (!place.empty()) report(Report::kDamage, order.subject, place);
}

void Cluster::change(Order order, std::uint32_t host, std::int64_t value) {
  Links::End& end = links_.ends[host];
  const auto amount = static_cast<Nanos>(value);
  if (order == Order::kSetLatency) links_.latency = amount;
  if (order == Order::kSetSyncTime) sync_time_ = amount;
  if (order == Order::kSever || order == Order::kJoin) end.severed.at(amount) += order == Order::kSever ? 1 : -1;
  if (order == Order::kPause || order == Order::kResume) pauses_[host] += order == Order::kPause ? 1 : -1;
  if (order == Order::kDeafen) end.deaf += static_cast<int>(value);
  if (order == Order::kAddDelay) end.added_delay += amount;
  if (order == Order::kAddLoss) end.loss += amount;
  if (order == Order::kAddReordering) end.reordering += amount;
  if (order == Order::kAddDuplication) end.duplication += amount;
  if (order == Order::kCutPower) end.has_power = false;
  if (order == Order::kWatchSend) end.sends = {value};
  if (order == Order::kWatchSync) syncs_[host] = {value};
  if (order == Order::kWatchWrite) writes_[host] = {value};
}

void Cluster::run(Nanos until) {
  constexpr std::size_t kMostReportBytes = 1 << 20;
  const auto late = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
  do {
    if (reports_.size() > sent_early_ && std::chrono::steady_clock::now() > late)
      send_early_(std::string_view(reports_).substr(std::exchange(sent_early_, reports_.size())));
    advance(until);
    for (std::uint32_t host = 0; host < servers_; ++host)
      for (Watch* watch : {&links_.ends[host].sends, &syncs_[host], &writes_[host]})
        if (std::exchange(watch->has_seen, false)) report(Report::kSeen, host);
  } while (!must_stop_ && now_ < until && reports_.size() < kMostReportBytes);
  for (auto& [program, file] : assertions_) {
    std::string lines = file.take_lines();
    report_lines(Report::kAssertion, program, lines, false);
  }
  for (std::uint32_t host = 0; host < servers_; ++host)
    if (std::exchange(links_.ends[host].is_disturbed, false)) report(Report::kDisturbed, host);
  std::string sent;
  for (const Links::End& end : links_.ends) sent += bytes_of(end.sent);
  report(Report::kStopped, 0, sent);
  must_stop_ = false;
}

void Cluster::finish() {
  for (std::uint32_t host = 0; host <= servers_; ++host) flush_output(host);
  const foreign::RunDigest digest = links_.traffic;
  foreign::RunDigest with_files = digest;
  digest_files(with_files);
  report(Report::kWithFiles, 0, fmt::format("{:016x}", with_files.value));
  for (const Links::Sent& sent : links_.log)
    report({Report::kSent, sent.from, static_cast<std::int64_t>(sent.time - kBeginning),
            fmt::format("sends {} bytes to {}:{}, digest {:x}", sent.bytes, foreign::host_name(sent.to, servers_),
                        sent.port, sent.digest)});
  for (std::uint32_t host = 0; host <= servers_; ++host) affect(Order::kKill, host, 0);
  while (waitpid(-1, nullptr, WNOHANG | __WALL) > 0) continue;  // so that their CPU time is counted
  report(Report::kStopped, 0, fmt::format("{:016x}", digest.value));
}

void Cluster::report(Report kind, std::uint32_t subject, std::string text) {
  report({kind, subject, static_cast<std::int64_t>(now_ - kBeginning), std::move(text)});
  must_stop_ |= kind != Report::kLog && kind != Report::kNote && kind != Report::kLimit;
}

void Cluster::report_lines(Report kind, std::uint32_t program, std::string& printed, bool has_ended) {
  constexpr std::size_t kLongestLine = 8 << 20;
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = printed.find('\n', begin)) != std::string::npos; begin = end + 1)
    report(kind, program, printed.substr(begin, end - begin));
  printed.erase(0, begin);
  if (printed.size() > (has_ended ? 0 : kLongestLine)) report(Report::kLog, program, std::exchange(printed, {}));
}

void Cluster::report_refusal(std::uint32_t program, std::string what) {
  if (!what.empty()) report(Report::kLimit, program, std::move(what));
}

void Cluster::report_exit(std::uint32_t program, int status) {
  report_refusal(program, refusal_of_space());
  if (WIFSIGNALED(status))
    return report(Report::kExit, program, fmt::format("was killed by signal {}", WTERMSIG(status)));
  report(Report::kExit, program, status == 0 ? "" : fmt::format("exited with status {}", WEXITSTATUS(status)));
}

Nanos Cluster::begin_sync(std::uint32_t host) {
  constexpr Nanos kLeast = 250 * kMicrosecond;  // a Machine lets shorter waits pass before a fault can strike
  syncs_[host].note();
  return kLeast + sync_time_ / 2 + links_.rng.below(sync_time_ + 1);
}

}  // namespace parley::tracer
