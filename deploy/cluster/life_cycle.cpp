#include "deploy/cluster/life_cycle.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <future>

#include "deploy/cluster/timed_faults.hpp"
#include "experiment/interrupt.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/simulate/whole_time.hpp"

namespace parley::deploy {
namespace {

// Until the nodes have applied the last of their own faults within `limit`, to their links and disks.
double seconds_of_own_faults(const Experiment& experiment, double limit) {
  double last = 0;
  const auto seconds = [&](std::uint64_t tick) { return seconds_at(experiment, tick); };
  for (const sim::Partition& cut : experiment.network.partitions)
    if (seconds(cut.from_tick) < limit) last = std::max(last, seconds(cut.until_tick));
  for (const sim::LinkChange& change : experiment.network.changes)
    if (seconds(change.at_tick) < limit) last = limit;  // as a partition without an end
  if (!experiment.deploy.shape) last = 0;
  for (const faults::PauseFault& pause : experiment.faults.pauses)
    if (seconds(pause.from_tick.count) < limit) last = std::max(last, seconds(pause.until_tick.count));
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine)
    if (seconds(fault.from_tick.count) < limit) last = std::max(last, seconds(fault.from_tick.count));
  return std::min(last, limit);
}

}  // namespace

RunGoal goal_of(const Experiment& experiment, double given_seconds) {
  if (given_seconds > 0) return {.seconds = given_seconds, .keeps_time = true};
  const bool has_time = experiment.document.contains(nlohmann::json::json_pointer("/deploy/seconds"));
  return {.seconds = static_cast<double>(experiment.deploy.seconds),
          .keeps_time = verbs::lasts_whole_time(experiment, verbs::find_protocol(experiment).properties, has_time)};
}

void LifeCycle::start() {
  cluster_.launch();
  // A server may be out of reach for good, so the wait has a limit. It grows with the handshakes of each server.
  constexpr std::chrono::milliseconds kToStart{10'000};
  constexpr std::chrono::milliseconds kPerServer{500};
  const auto limit = std::chrono::steady_clock::now() + kToStart + experiment_.n * kPerServer;
  while (!cluster_.is_linked() && pump() && std::chrono::steady_clock::now() < limit) continue;
  if (!cluster_.is_linked()) unfinished_ = "some nodes were not connected at tick 0";
  cluster_.begin();
  while (cluster_.seconds() <= 0) cluster_.pump();
}

bool LifeCycle::pump() {
  cluster_.pump();
  show_();
  return !stop_ && cluster_.failure().empty();
}

void LifeCycle::run(const RunGoal& goal) {
  has_length_ = goal.length.has_value();
  if (!has_length_) return await_verdicts(goal);
  const auto [seconds, operations] = *goal.length;
  bool can_go_on = true;
  while (can_go_on && cluster_.seconds() < seconds && (operations == 0 || cluster_.operations() < operations))
    can_go_on = pump() && !must_end();
  if (!can_go_on) unfinished_ = "the stop condition was not reached";
}

// Judging costs a replay of all so far. So it gets ever rarer, and never delays a planned fault.
void LifeCycle::await_verdicts(const RunGoal& goal) {
  constexpr double kLastAnswers = 5;  // to clients that ask again and again
  constexpr double kLeastPause = 0.3;
  constexpr double kPausePerLook = 4;  // so that judging takes at most a fifth of a core from the nodes
  const bool is_traced = experiment_.deploy.trace_mib > 0;
  double limit = goal.seconds + (goal.whole_time && is_traced ? kLastAnswers : 0);
  const double planned =
      goal.whole_time ? goal.seconds : seconds_of_own_faults(experiment_, goal.seconds) + kLeastPause;  // for healing
  bool was_decided = false;
  experiment::ExitStatus status = experiment::kExitUndecided;
  for (double next_look = std::max(planned, kLeastPause); cluster_.seconds() < limit && pump() && !must_end();) {
    const double now = cluster_.seconds();
    if (!is_traced || now < next_look || cluster_.has_plans() || cluster_.is_recovering()) continue;
    // A dead client is owed no answer, but its last request may still be on its way and reopen a property.
    status = status_so_far();
    const bool decided = status != experiment::kExitUndecided;
    const bool is_due = !goal.keeps_time || now >= goal.seconds || status == experiment::kExitViolated;
    if (decided && is_due && (was_decided || (cluster_.kills() == 0 && cluster_.final_kills().empty()))) {
      is_fulfilled_ = status == experiment::kExitHolds && now < goal.seconds;
      break;
    }
    // The end may come in the middle of an operation, so a run that was going well may finish it.
    if (goal.keeps_time && status == experiment::kExitHolds) limit = goal.seconds + kLastAnswers;
    was_decided = decided;
    const double took = cluster_.seconds() - now;
    next_look = now + took + std::max(kLeastPause, kPausePerLook * took);
    if (goal.keeps_time && now < goal.seconds) next_look = std::min(next_look, goal.seconds);
  }
  if (goal.keeps_time && status != experiment::kExitViolated && cluster_.seconds() < goal.seconds)
    unfinished_ = fmt::format("it ran for {:.1f} of {} seconds", cluster_.seconds(), goal.seconds);
  if (cluster_.has_plans()) unfinished_ = "a planned crash, kill or restart was still to come";
  // The steps that wait for the disk are not judged.
  for (const faults::PauseFault& pause : experiment_.faults.pauses)
    if (pause.by == faults::PauseCause::kFullDisk &&
        seconds_at(experiment_, pause.from_tick.count) < cluster_.seconds() &&
        cluster_.seconds() < seconds_at(experiment_, pause.until_tick.count))
      unfinished_ = fmt::format("the disk of process {} was still full", pause.process.value);
}

// The replay has a thread of its own, because churn goes on and agents must keep hearing from their controller.
experiment::ExitStatus LifeCycle::status_so_far() {
  cluster_.fetch_traces();
  std::future<experiment::ExitStatus> decided =
      std::async(std::launch::async, [this, files = cluster_.files(), kills = cluster_.final_kills()] {
        const auto begin = std::chrono::steady_clock::now();
        constexpr std::uint64_t kFixedCost = 1 << 16;  // in bytes, lest a tiny trace make each byte look dear
        const auto bytes = static_cast<double>(files.trace_bytes() + kFixedCost);
        const world::Trace trace = merge_run(files.traces(experiment_), experiment_, 1, kills).trace;
        VerbResult result = verbs::find_protocol(experiment_).replay(with_recorded_faults(experiment_, trace), trace);
        // That check compares the clients' times, and these traces may still be on their hosts' clocks.
        std::erase_if(result.verdicts, [](const auto& verdict) { return verdict.property == "clients_linearizable"; });
        seconds_per_byte_ = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count() / bytes;
        return experiment::exit_status(result);
      });
  while (decided.wait_for(std::chrono::milliseconds(10)) != std::future_status::ready) pump();
  return decided.get();
}

// Whether --timeout leaves no more time than stopping, judging and writing will take.
bool LifeCycle::must_end() const {
  const std::optional<double> left = experiment::seconds_left();
  if (!left) return false;
  constexpr double kMargin = 3;  // there are two replays, and the machine may be busier then
  // Nodes stop within a second. A short run keeps nine tenths of its time, and takes that risk.
  constexpr double kMostShareForStopping = 0.1;
  const double stopping = std::min(1.0, kMostShareForStopping * (*left + cluster_.seconds()));
  return *left < stopping + kMargin * seconds_per_byte_ * static_cast<double>(cluster_.files().trace_bytes());
}

void LifeCycle::settle(double seconds) {
  const double end = cluster_.seconds() + seconds;
  while (cluster_.seconds() < end && experiment::seconds_left().value_or(1) > 0 && cluster_.failure().empty()) pump();
}

FinishedRun LifeCycle::outcome() const {
  return {.files = cluster_.files(),
          .has_length = has_length_,
          .interrupted = stop_ && experiment::seconds_left().value_or(1) > 0,
          .seconds = cluster_.seconds(),
          .kills = cluster_.kills(),
          .failure = cluster_.failure(),
          .unfinished = unfinished_,
          .is_fulfilled = is_fulfilled_};
}

FinishedRun carry_out_run(RunningCluster& cluster, const Experiment& experiment, const std::atomic<bool>& stop,
                          const verbs::ClusterWatch& watch, const std::function<void(LifeCycle&)>& drive) {
  LifeCycle life(cluster, experiment, stop, [&] {
    if (watch) watch(cluster.statuses(), cluster.seconds(), cluster.kills());
  });
  life.start();
  drive(life);
  FinishedRun run = life.outcome();
  cluster.finish(run);
  return run;
}

}  // namespace parley::deploy
