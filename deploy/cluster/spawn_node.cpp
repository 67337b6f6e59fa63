// The command line and the environment of a local cluster's node.
#include <algorithm>
#include <fmt/format.h>
#include <unistd.h>

#include "deploy/cluster/local_cluster.hpp"
#include "deploy/node/cue.hpp"
#include "deploy/node/offer.hpp"
#include "deploy/node/tick_zero.hpp"
#include "modules/loaded.hpp"
#include "net/cluster/disk_fault_text.hpp"
#include "net/tcp/cluster.hpp"

namespace parley::deploy {
namespace {

std::chrono::milliseconds time_of_join(const Experiment& experiment, std::uint32_t id) {
  const auto join = std::ranges::find(experiment.joins, ProcessId{id}, &sim::Join::process);
  return std::chrono::milliseconds(join == experiment.joins.end() ? 0 : join->at_tick * experiment.deploy.tick_ms);
}

}  // namespace

void LocalCluster::spawn(std::uint32_t id) {
  const std::uint64_t seed = Rng::stream(seed_, id).next();
  processes_[id].expected_down = false;
  processes_[id].stage = Stage::kSpawned;
  std::vector<std::string> words{"node",
                                 "--cluster",
                                 (folder_ / "cluster.json").string(),
                                 "--id",
                                 std::to_string(id),
                                 "--out",
                                 folder_.string(),
                                 "--seed",
                                 std::to_string(seed == 0 ? 1 : seed),
                                 "--with-parent",
                                 std::to_string(getpid())};
  if (options_.trace && experiment_.deploy.trace_mib > 0) {
    words.insert(words.end(), {"--trace-mib", std::to_string(experiment_.deploy.trace_mib)});
  } else {
    words.emplace_back("--no-trace");
  }
  words.emplace_back("--quiet");
  for (const experiment::Kill& kill : experiment_.deploy.kills)
    words.insert(words.end(), {"--print-output", kill.on_output});
  if (!options_.log_level.empty()) words.insert(words.end(), {"--log-level", options_.log_level});
  for (std::string& word : modules::user_module_arguments(experiment_.protocol)) words.push_back(std::move(word));
  if (options_.status) words.emplace_back("--status");
  if (options_.metrics) {
    tcp::Address metrics = *options_.metrics;
    metrics.port = static_cast<std::uint16_t>(metrics.port + id);
    words.insert(words.end(), {"--metrics", tcp::to_text(metrics)});
  }
  for (std::string& fault : disk_faults_of(id)) words.insert(words.end(), {"--disk-fault", std::move(fault)});
  std::vector<std::string> runner = namespaces_ ? namespaces_->enter(id) : std::vector<std::string>{};
  const auto delay = time_of_join(experiment_, id).count();
  runner.insert(runner.end(), {"env", fmt::format("{}={}", kFirstStepVariable,
                                                  Clock::now() < begin_ ? std::to_string(delay) : "-1")});
  if (options_.serves) runner.push_back(fmt::format("{}=1", kServesVariable));
  if (options_.follows) runner.push_back(fmt::format("{}=1", kFollowsVariable));
  if (!options_.offer.empty()) runner.push_back(fmt::format("{}={}", kOfferVariable, options_.offer));
  processes_[id].child.emplace(words, runner, folder_ / fmt::format("node-{}.err", id));
}

// Those that are still to come, or last: what ended a process is over when it comes back.
std::vector<std::string> LocalCluster::disk_faults_of(std::uint32_t id) const {
  using Kind = tcp::DiskFaultKind;
  constexpr std::chrono::hours kUntilItHappens{24 * 365};  // a disk shows its fault when it is next written to
  std::vector<std::string> words;
  // The node counts from its first step.
  const auto now = std::max<Clock::duration>(std::max(Clock::now(), begin_) - begin_, time_of_join(experiment_, id));
  const auto until = [&](Ticks tick) {
    return std::chrono::milliseconds(tick.count * experiment_.deploy.tick_ms) - now;
  };
  for (const faults::CrashFault& crash : experiment_.faults.crashes)
    if (crash.process.value == id && crash.by != faults::CrashCause::kKill && until(crash.at_tick).count() >= 0)
      words.push_back(
          cluster::to_text({crash.by == faults::CrashCause::kTornWrite ? Kind::kTornWrite : Kind::kSyncError,
                            until(crash.at_tick), kUntilItHappens}));
  for (const faults::PauseFault& pause : experiment_.faults.pauses)
    if (pause.process.value == id && pause.by == faults::PauseCause::kFullDisk && until(pause.until_tick).count() > 0)
      words.push_back(cluster::to_text({Kind::kFull, std::max(until(pause.from_tick), {}), until(pause.until_tick)}));
  return words;
}

}  // namespace parley::deploy
