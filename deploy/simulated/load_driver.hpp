// What every simulated load has: the kills that outputs trigger, and how busy the servers were. Times are nanoseconds.
#pragma once

#include <cmath>
#include <map>

#include "deploy/simulated/loaded_simulation.hpp"
#include "deploy/simulated/offer_report.hpp"
#include "modules/instance.hpp"
#include "net/sim/simulation.hpp"
#include "verbs/core/kill_outputs.hpp"
#include "verbs/replay/before_crashes.hpp"

namespace parley::deploy::hosts {

using LoadedStore = faults::Mixed<Erased>;

class LoadDriver : public sim::Driver<LoadedStore> {
 public:
  LoadDriver(const Experiment& store, const LoadedStore::Config& config, const sim::Options& options,
             const LoadPlan& plan)
      : simulation_(config, options),
        servers_(store.n),
        processes_(process_count(config)),
        most_steps_(plan.repeats_real_run ? plan.load.max_steps : UINT64_MAX),
        ends_before_(plan.ends_before),
        nanos_per_part_(static_cast<double>(store.deploy.tick_ms)),
        armed_kills_(store.deploy.kills),
        is_durable_(config.honest.table().facts.has_durable),
        trusted_(options.correct),
        heard_until_restart_(verbs::hears_until_restart(config.honest.table().facts) ? options.correct : ProcessSet()) {
    for (const faults::CrashFault& crash : config.plan.crashes)
      if (!is_durable_ || !crash.restart_at_tick) trusted_.erase(crash.process);
    config.plan.churned.for_each([this](ProcessId process) { trusted_.erase(process); });
    if (store.churn && store.churn->downtime)
      store.churn->processes.for_each([this](ProcessId process) { last_return_[process] = HUGE_VAL; });
    last_fault_ = nanos_of(plan.lasts_until);
    double end = 1e9 * (plan.load.warm_up + plan.load.seconds);
    if (plan.offer && !plan.repeats_real_run)
      end = std::max(end + 1e9 * kSecondsToDecide, 1e9 * static_cast<double>(store.deploy.seconds));
    for (const faults::CrashFault& crash : store.faults.crashes) {
      const double time = 1e9 * seconds_at(store, crash.restart_at_tick.value_or(crash.at_tick).count);
      for (const double due : {1e9 * seconds_at(store, crash.at_tick.count), time})
        if (due < end) last_fault_ = std::max(last_fault_, due);
      if (!crash.restart_at_tick) continue;
      last_return_[crash.process] = time;  // those of one process are in order
      if (time < end) last_revival_[crash.process] = time;
    }
  }

  LoadedRun run() {
    LoadedRun result{.run = simulation_.run(*this)};
    result.surprises = surprises_;
    result.surprised_at = surprised_at_;
    result.ended_at = last_act_;
    result.kills = kills_;
    if (is_measured()) result.figures = figures();
    result.is_given_up = !is_measured() && simulation_.steps() > most_steps_;
    result.judged.bits = ~(simulation_.monitor().unpromised() | simulation_.monitor().untestable()).bits;
    for (const experiment::Kill& kill : armed_kills_) result.missed_kills.push_back(kill.on_output);
    for (const auto& [time, plan] : planned_)
      if (plan.first.kind == sim::Agenda::Kind::kCrash) result.missed_kills.push_back(plan.second);
    result.has_missed_restart = !planned_.empty() && result.missed_kills.empty();
    result.has_idle_kill = has_idle_kill_;
    // Work counts when it is queued, so it can exceed the time.
    const auto rate = [&](std::uint64_t amount) {
      return static_cast<double>(amount) / static_cast<double>(now_ - begin_ + 1);
    };
    for (ProcessId id{0}; const Spent& before : spent_before_) {
      const Spent after = spent_by(id);
      result.busy_cores += rate(after.cpu - before.cpu);
      if (++id.value > servers_) continue;
      result.cpu_share = std::clamp(rate(after.cpu - before.cpu), result.cpu_share, 1.0);
      result.disk_share = std::clamp(rate(after.disk - before.disk), result.disk_share, 1.0);
      result.bytes_per_second =
          std::max(result.bytes_per_second, 1e9 / nanos_per_part_ * rate(after.bytes - before.bytes));
    }
    return result;
  }

  void hear(ProcessId self, const LoadedStore::Output& output, std::uint64_t time) final {
    if (self.value < servers_) plan_kill(self, output, nanos_of(time));
    observe(self, output, nanos_of(time));
  }

  void see_crash(ProcessId self, std::uint64_t now) final {
    const bool returns = (is_killing_ && is_planned(self, sim::Agenda::Kind::kRestart)) ||
                         (is_killing_ ? last_revival_ : last_return_)[self] > nanos_of(now);
    const bool is_still_heard = heard_until_restart_.contains(self);  // its restart is a surprise of its own
    if (is_still_heard) crashed_.push_back(self);
    if (trusted_.contains(self) && !(is_durable_ && returns))
      surprises_.push_back({self, Ticks{1}, returns && !is_still_heard ? std::optional(Ticks{2}) : std::nullopt});
    forget(self, nanos_of(now));
  }

  std::uint64_t act(std::uint64_t now) final {
    if (!is_measured()) now_ = now;
    last_act_ = now;
    if (!surprises_.empty()) surprised_at_ = now;  // planned crashes come before the steps of their time, kills after
    note_restarts(now);
    while (surprises_.empty() && !planned_.empty() && planned_.begin()->first <= nanos_of(now)) {
      carry_out(planned_.extract(planned_.begin()).mapped().first, nanos_of(now));
      note_restarts(now);
    }
    if (!surprises_.empty()) return now;
    if (has_begun() && spent_before_.empty()) {
      begin_ = now;
      for (ProcessId id{0}; id.value < processes_; ++id.value) spent_before_.push_back(spent_by(id));
    }
    double wake = ask(nanos_of(now));
    if (!planned_.empty()) wake = std::min(wake, planned_.begin()->first);
    return std::min(static_cast<std::uint64_t>(std::ceil(wake / nanos_per_part_)), ends_before_ - 1);
  }

  bool is_done() const final {
    return (is_measured() && !awaits_properties()) || simulation_.steps() > most_steps_ || !surprises_.empty() ||
           last_act_ + 1 >= ends_before_;
  }
  const std::uint32_t& progress() const { return simulation_.progress(); }

 protected:
  virtual void observe(ProcessId self, const LoadedStore::Output& output, double time) = 0;
  virtual void forget(ProcessId /*crashed*/, double /*now*/) {}
  // Makes the requests that are due, and returns when it must be called again at the latest.
  virtual double ask(double now) = 0;
  virtual bool has_begun() const = 0;
  virtual bool is_measured() const = 0;
  virtual bool awaits_properties() const { return false; }
  virtual LoadFigures figures() const = 0;

  // The time of the last crash or restart that is known to come.
  double last_fault() const { return last_fault_; }
  double nanos_of(std::uint64_t time) const { return static_cast<double>(time) * nanos_per_part_; }

  sim::Simulation<LoadedStore> simulation_;
  std::uint32_t servers_;
  std::uint32_t processes_;

 private:
  struct Spent {
    std::uint64_t cpu = 0;
    std::uint64_t disk = 0;
    std::uint64_t bytes = 0;
  };

  Spent spent_by(ProcessId server) const {
    const sim::Processors& processors = simulation_.processors();
    return {processors.time_working(server), processors.time_syncing(server), simulation_.bytes_sent(server)};
  }

  void note_restarts(std::uint64_t now) {
    for (const ProcessId id : crashed_) {
      if (!simulation_.local(id).up) continue;
      surprises_.push_back({id, Ticks{1}, Ticks{2}});
      surprised_at_ = now;
    }
  }

  bool is_planned(ProcessId process, sim::Agenda::Kind kind) const {
    return std::ranges::any_of(planned_, [&](const auto& due) {
      return due.second.first.process == process && due.second.first.kind == kind;
    });
  }

  // As on real nodes, an output triggers one kill, and none if its process awaits one.
  void plan_kill(ProcessId server, const LoadedStore::Output& output, double time) {
    if (armed_kills_.empty() || is_planned(server, sim::Agenda::Kind::kCrash)) return;
    const std::string text = to_text(output);
    const auto kill =
        std::ranges::find_if(armed_kills_, [&](const experiment::Kill& one) { return verbs::waits_for(one, text); });
    if (kill == armed_kills_.end()) return;
    const auto plan = [&](std::uint64_t after_ms, sim::Agenda::Kind kind) {
      planned_.insert({time + 1e6 * static_cast<double>(after_ms), {{0, server, kind}, kill->on_output}});
      last_fault_ = std::max(last_fault_, planned_.rbegin()->first);
    };
    plan(kill->after_ms, sim::Agenda::Kind::kCrash);
    if (kill->restart_after_ms) plan(kill->after_ms + *kill->restart_after_ms, sim::Agenda::Kind::kRestart);
    armed_kills_.erase(kill);
  }

  void carry_out(const sim::Agenda::Plan& plan, double now) {
    if (plan.kind == sim::Agenda::Kind::kCrash && !simulation_.local(plan.process).up) {  // as on real nodes
      std::erase_if(planned_, [&](const auto& restart) { return restart.second.first.process == plan.process; });
      has_idle_kill_ = true;
      return;
    }
    is_killing_ = plan.kind == sim::Agenda::Kind::kCrash;
    if (is_killing_) kills_.push_back({"crash", plan.process.value, now / 1e9});
    simulation_.inject(plan);
    is_killing_ = false;
  }

  std::uint64_t most_steps_;
  std::uint64_t ends_before_;
  double nanos_per_part_;  // a tick has as many parts as a millisecond has nanoseconds
  std::vector<experiment::Kill> armed_kills_;
  std::multimap<double, std::pair<sim::Agenda::Plan, std::string>> planned_;  // with the output that caused it
  bool is_durable_;
  ProcessSet trusted_;  // the monitor expects them never to crash, so the run ends if one does
  ProcessSet heard_until_restart_;
  std::vector<ProcessId> crashed_;            // among those
  std::map<ProcessId, double> last_return_;   // after churn or a planned crash
  std::map<ProcessId, double> last_revival_;  // a planned restart before the end, which also undoes a kill
  bool is_killing_ = false;
  bool has_idle_kill_ = false;
  std::vector<TimedEvent> kills_;
  std::vector<faults::CrashFault> surprises_;
  std::optional<std::uint64_t> surprised_at_;
  double last_fault_ = 0;
  std::uint64_t last_act_ = 0;
  std::uint64_t now_ = 0;
  std::uint64_t begin_ = 0;  // of the load
  std::vector<Spent> spent_before_;
};

}  // namespace parley::deploy::hosts
