#include "deploy/cluster/run_cluster.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "deploy/cluster/run_figures.hpp"
#include "deploy/cluster/timed_faults.hpp"
#include "deploy/node/process_groups.hpp"
#include "support/resources.hpp"

namespace parley::deploy {

VerbResult run_cluster(const Experiment& experiment, const ProtocolEntry& entry, const VerbOptions& options,
                       const std::filesystem::path& folder, double seconds, const LocalClusterOptions& cluster_options,
                       const verbs::ClusterWatch& watch) {
  LocalClusterOptions watched = cluster_options;
  watched.status = watch || watched.length;
  LocalCluster cluster(experiment, entry.processes(experiment), folder, options.seed, watched);
  RunGoal goal = goal_of(experiment, seconds);
  goal.whole_time = watched.whole_time;
  goal.length = watched.length;
  const FinishedRun run =
      carry_out_run(cluster, experiment, *options.stop, watch, [&](LifeCycle& life) { life.run(goal); });
  VerbResult result = judge_run(experiment, entry, run, cluster.merged());
  add_simulated_figures(experiment, run, {}, *options.stop, result);
  if (!run.has_length) add_timed_faults(all_faults(experiment, run), result);
  if (run.has_length && result.details.is_object()) result.details.erase("operations");  // a sweep has many runs
  result.seconds = cluster.seconds();
  return result;
}

bool is_store(const Experiment& experiment) {
  return !experiment.is_plain && !experiment.is_study && verbs::find_protocol(experiment).has_sessions;
}

bool serves_outside(const Experiment& experiment, const ProtocolEntry& entry) {
  const nlohmann::json parameters = experiment.document.value("parameters", nlohmann::json::object());
  return entry.has_sessions && parameters.contains("operations") && parameters["operations"] == 0;
}

// Each process has threads, a log and sockets to all others; the traces of all nodes are replayed in memory.
std::string why_too_large(const Experiment& experiment, const ProtocolEntry& entry) {
  constexpr std::uint32_t kMaxGroupedNodes = 1024;
  const std::uint32_t most = 100 * support::usable_cores();
  const std::size_t groups = process_groups(experiment).size();
  if (groups > 0 && experiment.n > kMaxGroupedNodes)
    return fmt::format("expected at most {} peers on one machine, found {}; simulate supports a million",
                       kMaxGroupedNodes, experiment.n);
  const std::size_t processes = entry.processes(experiment) - (groups > 0 ? experiment.n - groups : 0);
  if (processes <= most) return "";
  return fmt::format(
      "expected at most {} processes on this machine, found {}; --hosts uses several machines, and "
      "simulate supports a million; or run more peers per process",
      most, processes);
}

}  // namespace parley::deploy
