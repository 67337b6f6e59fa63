#include "targets/foreign/real_time/verdicts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "net/foreign/json_scan.hpp"
#include "support/cpu_clock.hpp"
#include "support/error.hpp"
#include "targets/foreign/figures/history_edn.hpp"
#include "targets/foreign/idle_faults.hpp"
#include "targets/foreign/real_time/run.hpp"
#include "targets/foreign/reason.hpp"
#include "verbs/driver/crash_report.hpp"
#include "verbs/driver/driver.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::foreign {
namespace {

double seconds_from(std::chrono::steady_clock::time_point begin) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
}

std::vector<std::string_view> violations_of(const RealTimeRun& run) {
  std::vector<std::string_view> names;
  if (!run.exit.empty()) names.push_back(kHandlersReturn.name);
  for (std::size_t index = 0; index < WorkloadMonitor::kProperties.size(); ++index)
    if (run.violated().contains(index)) names.push_back(WorkloadMonitor::kProperties[index].name);
  return names;
}

void explain_run(const RealTimeRun& run, VerbResult& result) {
  std::vector<std::string> lines;
  if (!run.exit.empty()) lines.push_back("node " + run.exit);
  for (std::size_t index = 0; index < WorkloadMonitor::kProperties.size(); ++index)
    if (run.failed().contains(index))
      for (std::string& line : run.monitor.explain(index)) lines.push_back(std::move(line));
  if (run.is_complete && !run.shortfall.empty()) lines.push_back(run.shortfall);
  lines.insert(lines.end(), run.silent_nodes.begin(), run.silent_nodes.end());
  add_reason(run.monitor, lines, result);
  if (run.is_complete && run.monitor.transactions.are_nodes_isolated())
    result.lines.emplace_back("no node ever returned a value written at another, so replication was not tested");
}

PropertyVerdict judge_property(const RealTimeRun& run, std::size_t index) {
  const PropertyInfo& info = WorkloadMonitor::kProperties[index];
  const auto verdict = [&](Verdict found, std::string note, experiment::VerdictReason reason = {}) {
    return PropertyVerdict{
        .property = std::string(info.name), .verdict = found, .note = std::move(note), .reason = reason};
  };
  const PropertySet seen = run.monitor.witnessed();
  if (run.violated().contains(index)) return verdict(Verdict::kViolated, {});
  if (run.failed().contains(index))
    return verdict(Verdict::kUnknown, "the machine was overloaded; use fewer nodes, a lower --rate or an idle machine");
  const std::string_view unanswered = run.monitor.unanswered_type();
  if (index == property::kProgress && seen.contains(index) && unanswered.empty())
    return verdict(Verdict::kHolds, {}, experiment::VerdictReason::kWitnessed);
  if (!run.is_complete) return verdict(Verdict::kUnknown, "the run ended early", experiment::VerdictReason::kCutShort);
  if (index == property::kProgress)
    return verdict(Verdict::kUnknown, fmt::format("no {} succeeded", seen.contains(index) ? unanswered : "update"));
  if (index == property::kLinearizability && seen.contains(property::kUndecided))
    return verdict(Verdict::kUnknown, "the search reached its limit; lower --concurrency");
  const TransactionLog& transactions = run.monitor.transactions;
  if (index == property::kIsolation && seen.contains(property::kUndecided))
    if (const txn::Result last = transactions.check(transactions.history()); last.verdict == Verdict::kUnknown)
      return verdict(Verdict::kUnknown, last.note);
  if ((index == property::kLinearizability || index == property::kIsolation) && !run.monitor.unread.empty())
    return verdict(Verdict::kUnknown,
                   fmt::format("no final read of key {} succeeded", run.monitor.unread.begin()->first));
  PropertyVerdict held = verdict(Verdict::kHolds, {});
  if (index == property::kIsolation) held.note = fmt::format("{}", fmt::join(transactions.models, ", "));
  experiment::require_evidence(info, run.tested.contains(index), held);
  return held;
}

std::string byzantine_metric(const Roster& roster, std::uint32_t node) {
  return "runs_with_byzantine_" + roster.node_name(node);
}

void count_run(const RealTimeRun& run, std::map<std::string, double>& metrics) {
  const auto add = [&](const char* name, std::uint64_t count) { metrics[name] += static_cast<double>(count); };
  add("runs", 1);
  add("requests", run.requests);
  add("successes", run.monitor.successes);
  add("stray_replies", run.monitor.stray_replies);
  add("messages", run.counts.messages);
  add("messages_between_nodes", run.counts.between_nodes);
  add("messages_dropped", run.counts.dropped);
  add("faults", run.counts.faults);
  metrics["startup_seconds"] = run.startup_seconds;
  metrics["cpu_seconds"] += run.cpu_seconds;
  for (const std::string_view fault : run.counts.struck) metrics[fmt::format("faults_of_{}", fault)] = 1;
}

// Returns the first rerun that shows the violation again.
std::optional<RealTimeRun> rerun(const Instance& instance, const world::Trace& trace, const Program& program,
                                 std::uint32_t reruns, const std::atomic<bool>& stop, VerbResult& result) {
  std::optional<RealTimeRun> first;
  if (reruns == 0) return first;
  double& made = result.metrics["reruns"];
  double& reproduced = result.metrics["reproduced"];
  while (made < reruns && !stop) {
    RealTimeRun run = run_in_real_time(program, instance, trace.seed, stop);
    if (run.wants_extension) throw WantsExtension();
    const bool recurs = std::ranges::count(violations_of(run), trace.violation) > 0;
    made += recurs || !stop ? 1 : 0;
    reproduced += recurs ? 1 : 0;
    if (recurs && !first) first = std::move(run);
  }
  if (made > 0)
    result.lines.push_back(
        fmt::format("reproduced in {} of {} reruns of seed {}; the nodes own their clocks, so a rerun is not exact",
                    reproduced, made, trace.seed));
  return first;
}

world::Trace trace_of(const RealTimeRun& run, const Experiment& experiment, const Instance& instance,
                      std::uint64_t seed) {
  world::Trace trace;
  trace.protocol = kProtocolName;
  trace.engine = "attack";
  trace.seed = seed;
  trace.experiment = experiment.document;
  if (!violations_of(run).empty()) trace.violation = violations_of(run).front();
  if (instance.byzantine) trace.faulty = {*instance.byzantine};
  trace.steps = run.journal.steps(instance.roster);
  return trace;
}

std::vector<PropertyVerdict> verdicts_of(const RealTimeRun& run) {
  std::vector<PropertyVerdict> verdicts;
  for (std::size_t index = 0; index < WorkloadMonitor::kProperties.size(); ++index)
    if (!run.monitor.unpromised().contains(index)) verdicts.push_back(judge_property(run, index));
  if (!run.exit.empty()) verdicts.push_back({std::string(kHandlersReturn.name), Verdict::kViolated});
  if (!run.silent_nodes.empty() && run.is_complete)
    verdicts.push_back({"nodes_respond", Verdict::kUnknown, 0, "a node may hang"});
  return verdicts;
}

// Returns the nodes' logs as one.
std::string read_features(const RealTimeRun& run, const Program& program, const Roster& roster,
                          driver::Features& features) {
  std::set<std::uint32_t> seen;
  for (const RecordedCall& call : run.record.calls)
    seen.insert(static_cast<std::uint32_t>(hash64(std::pair(call.request.function, call.completion))));
  std::string logs;
  for (std::uint32_t node = 0; node < roster.nodes; ++node) {
    std::ifstream log(program.log_of(roster.name_of({node})));
    for (std::string line; std::getline(log, line);) {
      seen.insert(driver::feature_of_line(line));
      logs += fmt::format("{}: {}\n", roster.name_of({node}), line);
    }
  }
  features.assign(seen.begin(), seen.end());
  return logs;
}

}  // namespace

RealTimeRoute::RealTimeRoute(const Experiment& experiment, const Program& program, std::uint32_t reruns,
                             const std::atomic<bool>& stop)
    : experiment_(experiment), instance_(instance_of(experiment)), program_(program), reruns_(reruns), stop_(stop) {}

driver::Route RealTimeRoute::beginning_with(std::uint64_t seed) {
  const auto run_job = [this, seed, turns = experiment_.attacked()](const driver::Job& job) {
    return run(turns[(seed - 1 + job.number) % turns.size()],
               job.number == 0 ? seed : Rng::stream(seed, job.number).next());
  };
  return {.run = run_job, .features = "kinds of reply and log line"};
}

driver::Route RealTimeRoute::repeating(std::uint64_t seed) {
  return {[this, seed](const driver::Job&) { return run(experiment_, seed); }};
}

// Such a run cannot be shrunk, so reruns take that place.
driver::Example RealTimeRoute::example_of(driver::Cause cause, VerbResult found) const {
  const auto kept = std::make_shared<VerbResult>(std::move(found));
  driver::Example example{std::move(cause), kept->traces.front().counterexample, [kept](const std::string& stem) {
                            VerbResult shown = *kept;
                            shown.traces.front().name.insert(0, stem);
                            for (experiment::KeptFile& file : shown.files) file.name.insert(0, stem);
                            return shown;
                          }};
  example.shrink = [this, kept, same = example] {
    try {
      const world::Trace& trace = kept->traces.front().trace;
      rerun(instance_of(verbs::experiment_of(trace, experiment_.file)), trace, program_, reruns_, stop_, *kept);
    } catch (const EnvironmentError& error) {
      kept->lines.push_back(std::string("a rerun failed: ") + error.what());
    }
    return same;
  };
  return example;
}

driver::Batch RealTimeRoute::run(const Experiment& experiment, std::uint64_t seed) {
  const Instance instance = instance_of(experiment);
  const double cpu_before = support::cpu_seconds_with_children();
  program_.remove_logs(instance_.roster);
  RealTimeRun made = run_in_real_time(program_, instance, seed, stop_);
  if (made.wants_extension) throw WantsExtension();
  const bool violates = !violations_of(made).empty();
  driver::Batch batch;
  batch.spent = {made.is_complete || violates ? 1U : 0U, support::cpu_seconds_with_children() - cpu_before};
  if (batch.spent.runs == 0) batch.ending = driver::Ending::kInterrupt;
  batch.result.verdicts = verdicts_of(made);
  count_run(made, batch.result.metrics);
  if (instance.byzantine) batch.result.metrics[byzantine_metric(instance.roster, *instance.byzantine)] = 1;
  batch.result.metrics["longest_time_limit"] = instance_.settings.time_limit;
  std::string logs = read_features(made, program_, instance_.roster, batch.features);
  last = std::move(made.record);
  const PropertyVerdict* undecided = driver::first_undecided(batch.result.verdicts);
  if (!violates && undecided == nullptr) {
    explain_run(made, batch.result);
    return batch;
  }
  VerbResult found = batch.result;
  explain_run(made, found);
  if (!violates) batch.result.details = found.details;
  found.traces.push_back({".trace.jsonl", trace_of(made, experiment, instance, seed), violates});
  if (!last.calls.empty()) found.files.push_back({".edn", history_edn(last, instance_)});
  if (!logs.empty()) found.files.push_back({".log", std::move(logs)});
  if (made.journal.is_full())
    found.lines.push_back(fmt::format("the trace holds only the first {} MiB of the run", Journal::kMaxMib));
  driver::Cause cause{violates ? found.traces.front().trace.violation : undecided->property};
  if (!made.exit.empty()) {
    cause.needs = driver::crash_report_in(made.exit_log);
    cause.add_exit(made.exit);
  } else if (violates && made.monitor.broken().empty()) {
    cause.add_need(made.counts.struck.empty() ? "no fault" : "a fault");
    cause.add_last_error(made.monitor.last_error);
  }
  batch.example = example_of(std::move(cause), std::move(found));
  return batch;
}

void RealTimeRoute::conclude(VerbResult& result) const {
  result.facts["time"] = "real";
  result.metrics["cpu_us_per_message"] =
      1e6 * result.metrics["cpu_seconds"] / std::max(result.metrics["messages"], 1.0);
  std::set<std::string_view> struck;
  world::Scope scope;
  for (const char* fault : {"delay", "reorder", "loss", "duplicate", "partition", "pause", "kill", "twins", "mutate"}) {
    if (result.metrics.contains(fmt::format("faults_of_{}", fault))) struck.insert(fault);
    scope.fault(fault, struck.contains(fault), fault, fault);
  }
  scope.off.push_back({"power", "power, which needs --virtual-time"});
  const Settings& settings = instance_.settings;
  scope.limit("length", true, fmt::format("up to {} s of requests in a run", result.metrics["longest_time_limit"]));
  scope.limit("rate", true, fmt::format("up to {} requests per second", settings.rate));
  std::vector<std::string> byzantine;
  for (std::uint32_t node = 0; node < instance_.roster.nodes; ++node)
    if (result.metrics.contains(byzantine_metric(instance_.roster, node)))
      byzantine.push_back(instance_.roster.node_name(node));
  add_byzantine_scope(byzantine, scope);
  experiment::add_scope(scope, result);
  report_idle_faults(instance_, struck, result);
}

VerbResult rerun_trace(const Experiment& experiment, const world::Trace& trace, const Program& program,
                       std::uint32_t reruns, const std::atomic<bool>& stop) {
  const auto begin = std::chrono::steady_clock::now();
  VerbResult result;
  result.verb = "replay";
  result.file = experiment.file.string();
  result.seed = trace.seed;
  result.facts["time"] = "real";
  if (trace.violation.empty()) {  // it was undecided
    const RealTimeRun run = run_in_real_time(program, instance_of(experiment), trace.seed, stop);
    if (run.wants_extension) throw WantsExtension();
    explain_run(run, result);
    result.verdicts = verdicts_of(run);
    return result;
  }
  const std::optional<RealTimeRun> found = rerun(instance_of(experiment), trace, program, reruns, stop, result);
  if (found) explain_run(*found, result);
  result.seconds = seconds_from(begin);
  result.verdicts.push_back({excerpt(trace.violation), found ? Verdict::kViolated : Verdict::kUnknown, result.seconds,
                             found ? "" : "it did not recur, which does not show that it is fixed"});
  return result;
}

}  // namespace parley::foreign
