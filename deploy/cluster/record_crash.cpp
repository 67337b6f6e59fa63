// What the launcher adds to the trace of a node that has crashed.
#include <algorithm>
#include <utility>

#include "deploy/cluster/local_cluster.hpp"

namespace parley::cli {

void LocalCluster::record_crash(std::uint32_t id, bool may_be_final) {
  Process& process = processes_[id];
  const std::optional<Clock::time_point> crashed_at = std::exchange(process.crashed_at, std::nullopt);
  if (!crashed_at) return;
  const auto tick_of = [](Clock::time_point time) {
    return static_cast<std::uint64_t>(time.time_since_epoch() / std::chrono::microseconds(1));
  };
  std::optional<Clock::time_point> failing_since = process.failing_since;
  for (const faults::PauseFault& pause : experiment_.faults.pauses)
    if (pause.by == faults::PauseCause::kFullDisk && pause.process.value == id && at(pause.from_tick) <= *crashed_at &&
        *crashed_at < at(pause.until_tick))
      failing_since = at(pause.from_tick);
  // After a restart, the log tells which steps have lasted.
  const auto is_restart = [id](const Due& due) { return due.process == id && due.act == Act::kRestart; };
  const bool restarts = !may_be_final || process.is_churned || std::ranges::any_of(due_, is_restart);
  const std::string path = files().trace_path(id);
  std::optional<std::uint64_t> lost_at;
  if (failing_since && !restarts) lost_at = tcp::cut_off_lost_steps(path, tick_of(*failing_since));
  tcp::record_crash(path, ProcessId{id}, lost_at.value_or(tick_of(*crashed_at)));
}

}  // namespace parley::cli
