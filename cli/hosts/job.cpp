#include "cli/hosts/job.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <future>
#include <unistd.h>

#include "cli/hosts/bottleneck.hpp"
#include "cli/hosts/driver.hpp"
#include "cli/hosts/load_result.hpp"
#include "cli/hosts/remote_cluster.hpp"
#include "cli/hosts/run_checks.hpp"
#include "cli/report/live_table.hpp"
#include "cli/sweeps/run_sweep.hpp"
#include "cli/verbs/store_cluster.hpp"
#include "deploy/cluster/run_plan.hpp"
#include "deploy/fleet/stored_result.hpp"
#include "experiment/engines/evidence.hpp"
#include "experiment/engines/missed_faults.hpp"
#include "experiment/interrupt.hpp"
#include "support/error.hpp"

namespace parley::cli::hosts {
namespace {

// Waits for the end of a run.
class Watcher {
 public:
  Watcher(RemoteCluster& cluster, const Job& job, const Command& command, const std::atomic<bool>& stop)
      : cluster_(cluster), job_(job), stop_(stop), shows_(!command.quiet && isatty(STDERR_FILENO) != 0) {}

  FinishedRun watch(UsageLog& usage) {
    FinishedRun run{.files = cluster_.files(), .has_length = job_.length.has_value()};
    if (job_.load) {
      await_load(usage);
      if (job_.traces) settle();
    } else if (job_.length) {
      if (!await_length(*job_.length)) run.unfinished = "the stop condition was not reached";
    } else {
      await_fulfilment();
      if (cluster_.has_plans()) run.unfinished = "a planned crash, kill or restart was still to come";
    }
    run.interrupted = was_signalled();
    run.seconds = cluster_.seconds();
    run.active_seconds = last_output_;
    run.kills = static_cast<std::uint32_t>(cluster_.total("kills"));
    run.failure = cluster_.failure();
    return run;
  }

 private:
  // Whether the run can go on.
  bool pump() {
    cluster_.pump();
    if (shows_)
      table_.show(cluster_.statuses(), cluster_.seconds(), static_cast<std::uint32_t>(cluster_.total("kills")));
    if (const double outputs = cluster_.total("outputs"); std::exchange(outputs_, outputs) != outputs)
      last_output_ = cluster_.seconds();
    return !stop_ && cluster_.failure().empty();
  }

  void await_load(UsageLog& usage) {
    for (bool is_ending = false; cluster_.total("load_ended") < cluster_.generators(); usage.sample())
      if (!pump() && !std::exchange(is_ending, true)) cluster_.end_load();
  }

  void settle() {
    const double end = cluster_.seconds() + settling_seconds(job_.experiment());
    while (cluster_.seconds() < end)
      if (!pump()) return;
  }

  bool await_length(const RunLength& length) {
    constexpr double kMaxStartSeconds = 60;
    while (!cluster_.all_started())
      if (!pump() || cluster_.seconds() > kMaxStartSeconds) return false;
    const double end = cluster_.seconds() + length.seconds;
    const auto wanted = static_cast<double>(length.operations);
    while (cluster_.seconds() < end && (wanted == 0 || cluster_.total("operations") < wanted))
      if (!pump()) return false;
    return true;
  }

  // The replay has a thread of its own, because the agents must keep hearing from the controller.
  bool is_fulfilled() {
    cluster_.fetch(true);
    std::future<bool> holds = std::async(std::launch::async, [this, kills = cluster_.final_kills()] {
      const Experiment& experiment = job_.experiment();
      const tcp::MergedTrace merged = merge_run(cluster_.files().traces(), experiment, job_.seed, kills);
      VerbResult result =
          find_protocol(experiment).replay(with_recorded_faults(experiment, merged.trace), merged.trace);
      // These traces are still on their hosts' clocks.
      std::erase_if(result.verdicts, [](const auto& verdict) { return verdict.property == "clients_linearizable"; });
      return exit_status(result) != kExitUndecided;
    });
    while (holds.wait_for(std::chrono::milliseconds(10)) != std::future_status::ready) pump();
    return holds.get();
  }

  // Copying traces would delay a fault, so nothing is looked at while one is due.
  void await_fulfilment() {
    constexpr double kLastAnswers = 5;  // to clients that ask again and again
    constexpr double kLeastPause = 0.3;
    const bool is_endless = serves_outside(job_.experiment(), find_protocol(job_.experiment()));
    const double limit = job_.seconds + (is_endless && job_.traces ? kLastAnswers : 0);
    const double planned = is_endless ? job_.seconds : seconds_of_link_plan(job_.experiment(), job_.seconds);
    for (double next_look = std::max(planned, kLeastPause); cluster_.seconds() < limit && pump();) {
      const double now = cluster_.seconds();
      if (!job_.traces || now < next_look || cluster_.has_plans() || cluster_.total("recovering") > 0) continue;
      if (is_fulfilled()) return;
      next_look = cluster_.seconds() + std::max(kLeastPause, 3 * (cluster_.seconds() - now));
    }
  }

  RemoteCluster& cluster_;
  const Job& job_;
  const std::atomic<bool>& stop_;
  bool shows_;
  LiveTable table_;
  double outputs_ = 0;
  double last_output_ = 0;
};

void add_bottleneck(const UsageLog& usage, const Job& job, VerbResult& result) {
  nlohmann::json& details = result.details;
  const double from = details.at("measured_from");
  Utilisation used = usage.between(from, from + result.seconds);
  used.generator = {details.at("generator_share"), "a load generator"};
  used.has_spare_capacity = details.at("has_spare_capacity");
  used.batch = binding_batch_limit(job.experiment());
  used.answers_per_round = result.metrics["operations_per_second"] * details.value("quickest_seconds", 0.0);
  for (const char* name : {"generator_share", "has_spare_capacity", "quickest_seconds"}) details.erase(name);
  if (job.load->rate <= 0 || result.metrics["overloaded"] > 0) details["bottleneck"] = name_bottleneck(used);
}

void add_load(VerbResult load, nlohmann::json& details, VerbResult& result) {
  result.verdicts.insert(result.verdicts.end(), load.verdicts.begin(), load.verdicts.end());
  result.lines.insert(result.lines.end(), load.lines.begin(), load.lines.end());
  result.metrics = std::move(load.metrics);
  for (nlohmann::json& node : details["nodes"])
    node.update(load.details.at("traffic").value(node.at("node").get<std::string>(), nlohmann::json::object()));
  load.details.erase("traffic");
  details.update(load.details);
  const double from = details.at("measured_from");
  if (std::ranges::any_of(details["faults"], [&](const nlohmann::json& fault) { return fault.at("happened") < from; }))
    result.lines.push_back(fmt::format(
        "note: a fault happened before the measurement began; opening the sessions and warming up took {:.3f} s. "
        "Plan the fault later, or lower load/warm_up or deploy/tick_ms",
        from));
  const double until = from + load.seconds;
  if (std::ranges::any_of(details["faults"], [&](const nlohmann::json& fault) { return fault.at("happened") > until; }))
    result.lines.push_back(fmt::format("note: a fault happened after the measurement ended at {:.3f} s", until));
}

}  // namespace

VerbResult run_job(Fleet& fleet, const Job& job, const Command& command, const std::atomic<bool>& stop) {
  const Experiment& experiment = job.experiment();
  RemoteCluster cluster(fleet, job);
  cluster.start();
  UsageLog usage(fleet, cluster);
  const FinishedRun run = Watcher(cluster, job, command, stop).watch(usage);
  nlohmann::json details = cluster.stop();
  cluster.fetch(false);
  VerbResult result;
  if (job.traces || !job.load) {
    double begin = 0;
    tcp::MergedTrace merged = cluster.merged(begin);
    details["timeline"] = step_timeline(merged.trace, begin);
    result = judge_run(experiment, find_protocol(experiment), run, std::move(merged));
    if (job.traces && !result.traces.empty()) add_conformance(command, experiment, stop, result);
  } else {
    if (!run.failure.empty()) result.verdicts.push_back({"cluster", Verdict::kUnknown, 0, run.failure});
    report_faults_missed_by_cluster(experiment, {}, run.seconds, result, run.kills);
  }
  if (stop && !has_load_results(cluster, run)) {
    result.verdicts.push_back({"answers", Verdict::kUnknown, 0, "interrupted before the load began"});
  } else if (job.load) {
    VerbResult load = result_of_load(fleet, cluster, run);
    add_bottleneck(usage, job, load);
    add_load(std::move(load), details, result);
  }
  merge_repeated_verdicts(result);
  add_signature_metrics(details["nodes"], result);
  report_armed_kills(experiment, cluster.armed_kills(), result);
  add_faults_of_nodes(experiment, run.seconds, cluster.start_error(), details["faults"]);
  details["seconds"] = run.seconds;
  result.details["run"] = std::move(details);
  result.seed = job.seed;
  result.seconds = cluster.seconds();
  return result;
}

}  // namespace parley::cli::hosts
