#include "deploy/hosts/job.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "deploy/cluster/judge.hpp"
#include "deploy/cluster/operation_times.hpp"
#include "deploy/cluster/timed_faults.hpp"
#include "deploy/fleet/stored_result.hpp"
#include "deploy/hosts/bottleneck.hpp"
#include "deploy/hosts/driver.hpp"
#include "deploy/hosts/load_result.hpp"
#include "deploy/hosts/offered_load.hpp"
#include "deploy/hosts/remote_cluster.hpp"
#include "deploy/hosts/run_checks.hpp"
#include "deploy/store/store_cluster.hpp"
#include "experiment/evidence.hpp"
#include "support/error.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::deploy::hosts {
namespace {

void await_generators(LifeCycle& life, RemoteCluster& cluster, UsageLog& usage) {
  for (bool is_ending = false; cluster.total("load_ended") < cluster.generators(); usage.sample())
    if (!life.pump() && !std::exchange(is_ending, true)) cluster.end_load();
}

// The work of a run is the protocol's own, offered requests, or what generators ask of a store.
void await_work(LifeCycle& life, RemoteCluster& cluster, const Job& job, UsageLog& usage) {
  const Experiment& experiment = job.experiment();
  if (job.offer) return await_offer(life, cluster, job, usage);
  if (job.load) {
    await_generators(life, cluster, usage);
    if (job.traces) life.settle(settling_seconds(experiment));
    return;
  }
  RunGoal goal = goal_of(experiment, job.seconds);
  goal.whole_time = serves_outside(experiment, verbs::find_protocol(experiment));
  goal.length = job.length;
  life.run(goal);
}

void add_bottleneck(const UsageLog& usage, const Job& job, const FinishedRun& run, VerbResult& result) {
  nlohmann::json& details = result.details;
  const double from = details.at("measured_from");
  Utilisation used = usage.between(from, from + result.seconds);
  used.generator = {details.at("generator_share"), "a load generator"};
  used.has_spare_capacity = details.at("has_spare_capacity");
  used.batch = binding_batch_limit(job.experiment());
  used.answers_per_round = result.metrics["operations_per_second"] * details.value("quickest_seconds", 0.0);
  used.has_faults = !all_faults(job.experiment(), run).empty();
  used.has_sessions = job.has_generators();
  used.outage_seconds = outage_within(details.at("operations"), result.seconds);
  if (result.metrics["operations_per_second"] <= 0) {  // a late start is no stall, but it may fill the measurement
    used.outage_seconds = result.seconds;
    used.has_spare_capacity = false;
  }
  for (const char* name : {"generator_share", "has_spare_capacity", "quickest_seconds"}) details.erase(name);
  if (job.load->rate <= 0 || result.metrics["overloaded"] > 0) details["bottleneck"] = name_bottleneck(used);
}

void add_load(VerbResult load, nlohmann::json& details, VerbResult& result) {
  result.verdicts.insert(result.verdicts.end(), load.verdicts.begin(), load.verdicts.end());
  result.lines.insert(result.lines.end(), load.lines.begin(), load.lines.end());
  load.metrics.merge(result.metrics);  // the replay's, where the load has none of that name
  result.metrics = std::move(load.metrics);
  details["measured_seconds"] = load.seconds;
  for (nlohmann::json& node : details["nodes"])
    node.update(load.details.at("traffic").value(node.at("node").get<std::string>(), nlohmann::json::object()));
  load.details.erase("traffic");
  details.update(load.details);
}

// Without a trace, a store has only the verdicts of its history and its replicas.
void add_untraced_properties(const Experiment& experiment, VerbResult& result) {
  if (!experiment.document.contains("properties")) return;
  for (const std::string& name : experiment.properties)
    if (std::ranges::count(result.verdicts, name, &PropertyVerdict::property) == 0)
      result.verdicts.push_back({name, Verdict::kUnknown, 0, "there is no trace; add --traces"});
}

}  // namespace

VerbResult run_job(Fleet& fleet, const Job& job, const Command& command, const std::atomic<bool>& stop,
                   const verbs::ClusterWatch& watch) {
  const Experiment& experiment = job.experiment();
  RemoteCluster cluster(fleet, job);
  UsageLog usage(fleet, cluster);
  const FinishedRun run =
      carry_out_run(cluster, experiment, stop, watch, [&](LifeCycle& life) { await_work(life, cluster, job, usage); });
  nlohmann::json details = cluster.take_details();
  std::optional<tcp::MergedTrace> merged;
  if (job.traces || !job.has_generators()) {
    double begin = 0;
    merged = cluster.merged(begin);
    details["timeline"] = step_timeline(merged->trace, begin);
  }
  VerbResult result = judge_run(experiment, verbs::find_protocol(experiment), run, std::move(merged),
                                job.alone ? "store.trace.jsonl" : "up.trace.jsonl");
  if (!job.load) add_simulated_figures(experiment, run, cluster.distances(), stop, result);
  const bool conforms = job.traces && !job.alone && (!job.load || command.own<StoreCommand>().traces);
  if (conforms && !result.traces.empty()) add_conformance(command, experiment, stop, result);
  if (result.details.contains("operations")) {
    details["operations"] = std::move(result.details["operations"]);
    result.details.erase("operations");
  }
  // A failed handler ends the run, and then says more than the load could.
  const bool has_failed = !run.failure.empty() && experiment::exit_status(result) == experiment::kExitViolated;
  if (stop && !has_load_results(cluster, run)) {
    result.verdicts.push_back({"answers", Verdict::kUnknown, 0, "interrupted before the load began"});
  } else if (job.load && !has_failed) {
    VerbResult load = job.offer ? result_of_offer(job, run) : result_of_load(fleet, cluster, run);
    add_bottleneck(usage, job, run, load);
    add_load(std::move(load), details, result);
    note_unmeasured_faults(experiment, run, details.at("measured_from"), details.at("measured_seconds"), result);
    report_stall(details.at("operations"), experiment, run, result);
    add_simulated_load(job, run, cluster.distances(), stop, result);
  }
  if (!job.traces && job.has_generators()) add_untraced_properties(experiment, result);
  details.emplace("timeline", nlohmann::json::array());
  experiment::merge_repeated_verdicts(result);
  add_signature_metrics(details["nodes"], result);
  add_faults_of_nodes(experiment, run.seconds, cluster.start_error(), details["faults"]);
  details["seconds"] = run.seconds;
  result.details["run"] = std::move(details);
  result.seed = job.seed;
  result.seconds = cluster.seconds();
  return result;
}

VerbResult follow_job(Fleet& fleet, const Job& job, const std::atomic<bool>& stop) {
  RemoteCluster cluster(fleet, job);
  VerbResult result = follow_finding(cluster, *job.finding, cluster.take_faulty_keys(), job.seconds, stop);
  cluster.stop();
  cluster.fetch(false);
  return result;
}

}  // namespace parley::deploy::hosts
