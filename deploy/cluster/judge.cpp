#include "deploy/cluster/judge.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "deploy/cluster/replicas.hpp"
#include "deploy/cluster/run_figures.hpp"
#include "deploy/cluster/timed_faults.hpp"
#include "deploy/node/cluster_rules.hpp"
#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "modules/instance.hpp"
#include "net/tcp/cluster.hpp"
#include "support/error.hpp"
#include "verbs/core/missed_faults.hpp"
#include "verbs/core/strategy_acts.hpp"
#include "verbs/replay/replay_summary.hpp"

namespace parley::deploy {
namespace {

class RunJudge {
 public:
  RunJudge(const Experiment& experiment, const ProtocolEntry& entry, const FinishedRun& run)
      : experiment_(experiment),
        entry_(entry),
        run_(run),
        as_run_(experiment),
        tally_(read_tallies(run.files.path, run.files.processes)) {}

  VerbResult judge(std::optional<tcp::MergedTrace> merged, const std::string& trace_name) {
    if (merged) replay_trace(*merged);
    result_.verb = "up";
    result_.file = experiment_.file.string();
    judge_replicas(merged.has_value());
    judge_processes();
    if (merged) judge_coverage(*merged);
    report_faults(merged ? merged->trace : world::Trace());
    report_limits();
    if (!run_.has_load) add_run_figures(as_run_, run_, tally_, result_);
    if (merged && keeps_trace()) keep_trace(std::move(merged->trace), trace_name);
    return std::move(result_);
  }

 private:
  std::string why_ended() const { return run_.interrupted ? "interrupted" : "not within the time"; }

  // More time would not decide it.
  bool is_invariant(const PropertyVerdict& verdict) const {
    const std::optional<std::size_t> index = world::find_property(entry_.properties, verdict.property);
    return index && modules::honest_config<Erased>(experiment_).table().facts.invariants().contains(*index);
  }

  // A sweep keeps only counterexamples.
  bool keeps_trace() const { return !run_.has_length || experiment::exit_status(result_) == experiment::kExitViolated; }

  void replay_trace(tcp::MergedTrace& merged) {
    world::Trace& trace = merged.trace;
    if (trace.steps.empty() && !run_.failure.empty() && tally_.failures.empty()) throw EnvironmentError(run_.failure);
    is_trace_cut_ = merged.unsent > 0;
    if (trace.experiment != experiment_.document || experiment_.churn) run_.files.record_faults(trace);
    as_run_ = with_recorded_faults(experiment_, trace);
    result_ = entry_.replay(as_run_, trace);
    if (keeps_trace() || !tally_.failures.empty()) {
      constexpr std::size_t kMostWritten = std::size_t{16} << 20;  // bytes beyond the terse steps
      entry_.complete(as_run_, trace, kMostWritten);
      // Invariants are judged at steps that have a state. Completing rewrites choices, which could hide a divergence.
      if (std::ranges::count(result_.verdicts, "replay", &PropertyVerdict::property) == 0)
        result_ = entry_.replay(as_run_, trace);
    }
    result_.seed = trace.seed;
    const bool untraced = experiment_.deploy.trace_mib == 0;
    for (PropertyVerdict& verdict : result_.verdicts) {
      if (untraced) verdict.verdict = Verdict::kUnknown;
      if (verdict.verdict == Verdict::kUnknown &&
          (untraced || (!experiment::is_untested(verdict) && !is_invariant(verdict))))
        verdict.note = untraced ? "there is no trace" : why_ended();
    }
  }

  // A trace says as much for the steps that it has, so beside one only a fork is news.
  void judge_replicas(bool is_traced) {
    if (!entry_.has_sessions && tally_.applied.empty()) return;
    using Running = faults::Mixed<Erased>;
    const PropertyVerdict found =
        compare_replicas(tally_.applied, Running::correct(modules::mixed_config<Erased>(as_run_)));
    if (!modules::is_wanted(experiment_, found.property)) return;
    const auto known = std::ranges::find(result_.verdicts, found.property, &PropertyVerdict::property);
    if (known == result_.verdicts.end()) {
      if (!is_traced || found.verdict == Verdict::kViolated) result_.verdicts.push_back(found);
    } else if (found.verdict == Verdict::kViolated && known->verdict != Verdict::kViolated) {
      *known = found;
    }
  }

  void judge_processes() {
    if (!tally_.failures.empty()) {
      const world::FailedStep& failed = tally_.failures.front();
      result_.verdicts.push_back({std::string(kHandlersReturn.name), Verdict::kViolated, 0,
                                  fmt::format("at process {} the handler {}", failed.step.process, failed.what)});
    } else if (!run_.failure.empty()) {
      result_.verdicts.push_back({"cluster", Verdict::kUnknown, 0, run_.failure});
    }
  }

  // What the trace does not show.
  void judge_coverage(const tcp::MergedTrace& merged) {
    if (run_.failure.empty() && !run_.unfinished.empty())
      result_.verdicts.push_back({"cluster", Verdict::kUnknown, 0, why_ended() + ": " + run_.unfinished});
    if (is_trace_cut_)
      result_.verdicts.push_back(
          {"trace", Verdict::kUnknown, 0,
           fmt::format("ends at its limit after {} steps: later steps were not checked; see /deploy/trace_mib",
                       merged.trace.steps.size())});
    // With such messages, the run would pass for one with a lossy network.
    if (!experiment_.faults.byzantine.empty()) return;
    for (const auto& [name, what] : {std::pair{"bad_messages", "could not be decoded"},
                                     {"bad_signatures", "had an invalid signature"},
                                     {"oversized_messages", "were longer than a frame"}})
      if (counter(name) > 0)
        return result_.verdicts.push_back(
            {"messages", Verdict::kUnknown, 0,
             fmt::format("{:.0f} messages of correct processes {}", counter(name), what)});
  }

  double counter(const std::string& name) const {
    const auto found = tally_.counters.find(name);
    return found == tally_.counters.end() ? 0 : found->second;
  }

  void report_faults(const world::Trace& trace) {
    const std::uint32_t launched = run_.has_generators ? experiment_.n : run_.files.processes;
    const bool has_acted = verbs::report_acts(experiment_, tally_.acts, result_, launched);
    verbs::report_faults_missed_by_cluster(experiment_, trace, run_.seconds, result_, run_.kills, has_acted);
    verbs::report_armed_kills(experiment_, run_.armed_kills, result_);
    experiment::add_missed_faults(run_.dropped_faults, result_);
  }

  void report_limits() {
    for (const std::string& setting : unsafe_overrides(tcp::read_cluster(run_.files.path / "cluster.json")))
      result_.lines.push_back("warning: unsafe override " + setting);
    if (!run_.is_fulfilled || run_.has_load) return;
    world::Scope scope;
    scope.limit("engine", true, "real runs, in which no adversary chooses the schedule");
    scope.limit("fulfilled", true, "ended as soon as the properties were fulfilled (--time-limit runs longer)");
    experiment::add_scope(scope, result_);
  }

  void keep_trace(world::Trace trace, const std::string& name) {
    verbs::keep_real_run(name, std::move(trace), entry_.properties, result_);
    world::Trace& kept = result_.traces.back().trace;
    if (tally_.failures.empty() || !kept.violation.empty() || is_trace_cut_ || experiment_.deploy.trace_mib == 0)
      return;
    kept.failure = tally_.failures.front();
    kept.failure->step.tick = kept.steps.empty() ? 0 : kept.steps.back().tick;
    world::set_violation(kept, kHandlersReturn.name, entry_.properties);
  }

  const Experiment& experiment_;
  const ProtocolEntry& entry_;
  const FinishedRun& run_;
  Experiment as_run_;  // with the faults that the trace records
  ClusterTally tally_;
  VerbResult result_;
  bool is_trace_cut_ = false;
};

}  // namespace

VerbResult judge_run(const Experiment& experiment, const ProtocolEntry& entry, const FinishedRun& run,
                     std::optional<tcp::MergedTrace> merged, const std::string& trace_name) {
  return RunJudge(experiment, entry, run).judge(std::move(merged), trace_name);
}

void note_unmeasured_faults(const Experiment& experiment, const FinishedRun& run, double from, double seconds,
                            VerbResult& result) {
  const std::vector<TimedEvent> faults = all_faults(experiment, run);
  if (!faults.empty() && faults.front().seconds < from)
    result.lines.push_back(
        fmt::format("note: a fault happened before the measurement began; {}warming up took {:.3f} s. "
                    "Plan the fault later (a strategy takes from_second), or lower load/warm_up or deploy/tick_ms",
                    run.has_generators ? "opening the sessions and " : "", from));
  if (!faults.empty() && faults.back().seconds > from + seconds)
    result.lines.push_back(
        fmt::format("note: a fault happened after the measurement ended at {:.3f} s", from + seconds));
}

}  // namespace parley::deploy
