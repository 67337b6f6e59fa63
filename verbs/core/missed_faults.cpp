#include "verbs/core/missed_faults.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <string>
#include <vector>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "faults/dormant.hpp"
#include "support/lenient_json.hpp"
#include "verbs/core/strategy_acts.hpp"

namespace parley::verbs {
namespace {

struct TimedFault {
  enum class Kind : std::uint8_t { kKill, kDiskCrash, kRestart, kPause, kPartition, kLinkChange, kJoin, kChurn };

  Kind kind = Kind::kKill;
  std::string name;
  std::uint64_t tick = 0;
  ProcessId process = {};
  std::uint64_t length = 0;  // of a pause

  std::string text() const { return fmt::format("the {} planned for tick {}", name, tick); }
};

// In order of time.
std::vector<TimedFault> timed_faults(const Experiment& experiment) {
  using Kind = TimedFault::Kind;
  std::vector<TimedFault> all;
  const auto add = [&](Kind kind, std::string_view name, Ticks at, ProcessId process) {
    all.push_back({kind, fmt::format("{} of process {}", name, process.value), at.count, process});
  };
  for (const faults::CrashFault& crash : experiment.faults.crashes) {
    add(crash.by == faults::CrashCause::kKill ? Kind::kKill : Kind::kDiskCrash, "crash", crash.at_tick, crash.process);
    if (crash.restart_at_tick) add(Kind::kRestart, "restart", *crash.restart_at_tick, crash.process);
  }
  for (const faults::PauseFault& pause : experiment.faults.pauses) {
    add(Kind::kPause, "pause", pause.from_tick, pause.process);
    all.back().length = pause.until_tick.count - pause.from_tick.count;
  }
  for (const sim::Join& join : experiment.joins) add(Kind::kJoin, "join", Ticks{join.at_tick}, join.process);
  if (experiment.churn) all.push_back({Kind::kChurn, "churn", experiment.churn->from_tick});
  for (const sim::Partition& partition : experiment.network.partitions)
    all.push_back({Kind::kPartition, "partition", partition.from_tick});
  for (const sim::LinkChange& change : experiment.network.changes)
    add(Kind::kLinkChange, "link change", Ticks{change.at_tick}, change.from);
  std::ranges::stable_sort(all, {}, &TimedFault::tick);
  return all;
}

std::string missed_strategy(const faults::ByzantineFault& fault, std::size_t layer) {
  return fmt::format("the {} planned for process {} did not happen", faults::name_of(fault.strategies[layer]),
                     fault.process.value);
}

void add_faults_awaiting_restart(const faults::FaultPlan& plan, const ProcessSet& restarted,
                                 std::vector<std::string>& missed) {
  for (const faults::ByzantineFault& fault : plan.byzantine)
    for (std::size_t layer = 0; layer < fault.strategies.size(); ++layer)
      if (faults::shows_at_restart(fault.strategies[layer]) && !restarted.contains(fault.process))
        missed.push_back(missed_strategy(fault, layer) + ": the process never restarted");
}

// The kinds of planned fault that at least one run had.
void add_struck_scope(bool has_acted, const std::set<TimedFault::Kind>& struck, VerbResult& result) {
  using Kind = TimedFault::Kind;
  world::Scope scope;
  scope.fault("byzantine", has_acted, "the strategies in /faults", "Byzantine servers");
  scope.fault("crashes",
              struck.contains(Kind::kKill) || struck.contains(Kind::kDiskCrash) || struck.contains(Kind::kChurn),
              "the planned crashes", "crashes");
  scope.fault("pauses", struck.contains(Kind::kPause), "the planned pauses", "pauses");
  scope.fault("partitions", struck.contains(Kind::kPartition), "the planned partitions", "partitions");
  experiment::add_scope(scope, result);
}

// Without /deploy/shape, real links are as they are. Faults that are planned by time have their own lines.
void add_link_settings(const Experiment& experiment, VerbResult& result) {
  std::vector<std::string> names;
  for (const auto& [name, value] : support::member_or_null(experiment.document, "network").items())
    if (name != "partitions" && name != "changes" && name != "fifo" && name != "synchrony" && value != 0)
      names.push_back("/network/" + name);
  world::Scope scope;
  scope.fault("links", experiment.deploy.shape && !names.empty(), fmt::to_string(fmt::join(names, ", ")),
              "added delay and loss");
  experiment::add_scope(scope, result);
  if (!experiment.deploy.shape && !names.empty())
    experiment::add_ignored_setting(
        fmt::format("{} had no effect: set /deploy/shape for real links", fmt::join(names, " and ")), result);
}

// Searches choose their own faults, and a counterexample ends early on purpose.
bool follows_fault_plan(const world::Trace& trace) {
  return (trace.engine == "node" || trace.engine == "simulate") && trace.violation.empty() && !trace.failure;
}

// A pause is read from a real node's silence, and so is a final crash unless a launcher has recorded it. Each node's
// time counts from its own first step, because hosts have different clocks.
class RecordedLives {
 public:
  RecordedLives(const Experiment& experiment, const world::Trace& trace)
      : tick_us_(experiment.deploy.tick_ms * 1000), dates_crashes_(trace.dates_crashes) {
    for (const world::TraceStep& step : trace.steps) {
      Life& life = lives_.try_emplace(step.process, Life{step.tick}).first->second;
      const std::uint64_t age = std::max(life.age, step.tick - std::min(step.tick, life.begin));
      life.longest_silence = std::max(life.longest_silence, age - life.age);
      life.age = age;
      life.crashes += step.kind == world::EventKind::kCrash ? 1 : 0;
      life.restarts += step.kind == world::EventKind::kRestart ? 1 : 0;
      oldest_ = std::max(oldest_, age);
    }
  }

  // Whether the trace shows the fault. Each recorded crash or restart accounts for one that was planned.
  bool account_for(const TimedFault& fault) {
    constexpr std::uint64_t kLagUs = 100'000;  // of a signal, and between the starts of the nodes
    Life& life = lives_[fault.process.value];
    const bool is_reached = (oldest_ + kLagUs) / tick_us_ >= fault.tick;
    switch (fault.kind) {
      case TimedFault::Kind::kKill:
      case TimedFault::Kind::kDiskCrash: {
        // A disk fails at the next write, which may come much later.
        const bool outlives = fault.kind == TimedFault::Kind::kKill && life.age > fault.tick * tick_us_ + kLagUs;
        if (dates_crashes_ && fault.kind == TimedFault::Kind::kDiskCrash) return life.crashes-- > 0;
        return life.crashes-- > 0 || (is_reached && !outlives && life.age + kLagUs < oldest_);
      }
      case TimedFault::Kind::kRestart:
        return life.restarts-- > 0;
      case TimedFault::Kind::kPause:
        return is_reached && std::max(life.longest_silence, oldest_ - life.age) / tick_us_ >= fault.length / 2;
      default:
        return is_reached;
    }
  }

 private:
  struct Life {
    std::uint64_t begin = 0;
    std::uint64_t age = 0;  // at its last step
    std::uint64_t longest_silence = 0;
    std::int64_t crashes = 0;
    std::int64_t restarts = 0;
  };

  std::uint64_t tick_us_;
  bool dates_crashes_;
  std::map<std::uint32_t, Life> lives_;
  std::uint64_t oldest_ = 0;
};

}  // namespace

MissedFaultTally::MissedFaultTally(const Experiment& experiment) : experiment_(&experiment) {
  for (const TimedFault& fault : timed_faults(experiment)) ended_before_[fault.tick] = 0;
}

void MissedFaultTally::add(const sim::RunResult& run, bool has_kills) {
  has_kills_ |= has_kills;
  has_departure_ |= !run.departed.empty();
  last_tick_ = std::max(last_tick_, run.counters.ticks);
  faults::add_acts(run.acts, acts_);
  if (run.ending == sim::Ending::kViolation || run.ending == sim::Ending::kStopped) return;
  ++runs_;
  if (const auto next = ended_before_.upper_bound(run.counters.ticks); next != ended_before_.end()) ++next->second;
  for (std::uint64_t bit = 1; bit != 0 && bit <= run.dormant_stops; bit <<= 1)
    if ((run.dormant_stops & bit) != 0) ++dormant_[bit];
}

void MissedFaultTally::report(VerbResult& result) const {
  std::vector<std::string> missed;
  std::set<TimedFault::Kind> struck;
  if (has_kills_) struck.insert(TimedFault::Kind::kKill);
  std::uint64_t ended = 0;
  auto next = ended_before_.begin();
  for (const TimedFault& fault : timed_faults(*experiment_)) {
    for (; next != ended_before_.end() && next->first <= fault.tick; ++next) ended += next->second;
    const bool is_idle_churn = fault.kind == TimedFault::Kind::kChurn && !has_departure_;
    if (fault.tick <= last_tick_ && !is_idle_churn) struck.insert(fault.kind);
    if (is_idle_churn && ended == 0 && runs_ > 0) missed.emplace_back("/churn took no process before the run ended");
    if (ended > 0)
      missed.push_back(
          fmt::format("{} did not happen in {} of {} runs, which ended earlier", fault.text(), ended, runs_));
  }
  faults::for_each_stop(
      experiment_->faults, [&](const faults::ByzantineFault& fault, std::size_t layer, std::uint64_t bit) {
        if (dormant_.contains(bit))
          missed.push_back(fmt::format("{} in {} of {} runs", missed_strategy(fault, layer), dormant_.at(bit), runs_));
      });
  add_faults_awaiting_restart(experiment_->faults, {}, missed);  // a plan cannot restart a process with strategies
  experiment::add_missed_faults(missed, result);
  add_struck_scope(report_acts(*experiment_, acts_, result), struck, result);
}

void report_faults_missing_from(const Experiment& experiment, const world::Trace& trace, VerbResult& result) {
  if (!follows_fault_plan(trace)) return;
  RecordedLives lives(experiment, trace);
  const std::uint64_t last_tick = trace.steps.empty() ? 0 : trace.steps.back().tick;
  std::vector<std::string> missed;
  for (const TimedFault& fault : timed_faults(experiment))
    if (trace.engine == "node" ? !lives.account_for(fault) : fault.tick > last_tick)
      missed.push_back(fault.text() + " did not happen, as far as the trace shows");
  experiment::add_missed_faults(missed, result);
}

void report_dormant_stops(const Experiment& experiment, const world::Trace& trace, std::uint64_t dormant,
                          VerbResult& result) {
  if (!follows_fault_plan(trace)) return;
  ProcessSet restarted;  // their strategies have begun anew
  for (const world::TraceStep& step : trace.steps)
    if (step.kind == world::EventKind::kRestart && step.process < experiment.n)
      restarted.insert(ProcessId{step.process});
  std::vector<std::string> missed;
  faults::for_each_stop(experiment.faults,
                        [&](const faults::ByzantineFault& fault, std::size_t layer, std::uint64_t bit) {
                          if ((dormant & bit) != 0 && !restarted.contains(fault.process))
                            missed.push_back(missed_strategy(fault, layer));
                        });
  add_faults_awaiting_restart(experiment.faults, restarted, missed);
  experiment::add_missed_faults(missed, result);
}

void report_faults_missed_by_cluster(const Experiment& experiment, const world::Trace& trace, double seconds,
                                     VerbResult& result, std::uint32_t kills, bool has_acted) {
  const std::uint64_t last_tick = static_cast<std::uint64_t>(seconds * 1000) / experiment.deploy.tick_ms;
  RecordedLives lives(experiment, trace);
  std::vector<std::string> missed;
  std::set<TimedFault::Kind> struck;
  if (kills > 0) struck.insert(TimedFault::Kind::kKill);
  for (const TimedFault& fault : timed_faults(experiment)) {
    const bool is_recorded = lives.account_for(fault);
    const bool is_of_links = fault.kind == TimedFault::Kind::kPartition || fault.kind == TimedFault::Kind::kLinkChange;
    if (is_of_links && !experiment.deploy.shape) {
      missed.push_back(fault.text() + " did not happen: set /deploy/shape to apply it to real links");
    } else if (fault.tick > last_tick) {
      missed.push_back(fault.text() + " did not happen: the run ended earlier");
    } else if (fault.kind == TimedFault::Kind::kDiskCrash && !is_recorded && !trace.steps.empty()) {
      missed.push_back(fault.text() + " did not happen, as far as the trace shows");
    } else if (fault.kind != TimedFault::Kind::kChurn || kills > 0) {
      struck.insert(fault.kind);
    }
  }
  // Unlike a plan, churn does not wait for a process to start.
  const auto lives_ended = std::ranges::count(trace.steps, world::EventKind::kCrash, &world::TraceStep::kind);
  if (experiment.churn && !trace.ends_early && lives_ended > 0 && lives_ended < kills)
    missed.push_back(fmt::format(
        "{} restarts did not happen, as far as the trace shows: /churn may kill a process again before its first step",
        kills - lives_ended));
  experiment::add_missed_faults(missed, result);
  add_struck_scope(has_acted, struck, result);
  add_link_settings(experiment, result);
}

void report_armed_kills(const Experiment& experiment, const std::vector<std::size_t>& armed, VerbResult& result) {
  for (const std::size_t kill : armed)
    experiment::add_missed_faults(
        {fmt::format("the kill planned after {} did not happen: no process emitted that output",
                     experiment.deploy.kills[kill].on_output)},
        result);
}

}  // namespace parley::verbs
