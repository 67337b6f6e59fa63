#include "verbs/replay/before_crashes.hpp"

#include <fmt/format.h>
#include <ranges>
#include <set>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "faults/plan_writer.hpp"
#include "modules/instance.hpp"
#include "modules/module.hpp"
#include "verbs/replay/recorded_crash.hpp"
#include "verbs/replay/replay_summary.hpp"

namespace parley::verbs {
namespace {

// A process with durable state stays correct through a planned restart.
bool makes_faulty(const faults::CrashFault& crash, bool has_durable) {
  return !crash.restart_at_tick || !has_durable;
}

const ProtocolFacts& facts_in(const Experiment& experiment) {
  return modules::loaded_module(experiment.protocol).table->facts;
}

// The ticks at which a process becomes faulty, and those from which on a uniform monitor ignores one.
std::array<std::set<std::uint64_t>, 2> ends_of_trust(const Experiment& experiment, const ProtocolFacts& facts) {
  std::array<std::set<std::uint64_t>, 2> ends;
  ProcessSet faulty;
  for (const faults::CrashFault& crash : experiment.faults.crashes) {  // those of one process are in order
    if (!makes_faulty(crash, facts.has_durable) || !faulty.insert(crash.process)) continue;
    ends[0].insert(crash.at_tick.count);
    if (crash.restart_at_tick && hears_until_restart(facts)) ends[1].insert(crash.restart_at_tick->count);
  }
  return ends;
}

// Those that the monitor ignores, and those that it hears without counting them as correct.
ProcessSet crashing_in(const Experiment& experiment, const world::Trace& trace) {
  ProcessSet crashing = experiment.faults.churned;
  for (const std::uint32_t process : trace.faulty) crashing.insert(ProcessId{process});
  for (const faults::CrashFault& crash : experiment.faults.crashes)
    if (makes_faulty(crash, find_protocol(experiment).has_durable)) crashing.insert(crash.process);
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine) crashing.erase(fault.process);
  return crashing;
}

// Whether a crash after so many steps is known to have come no earlier.
bool is_dated(const world::Trace& trace, std::size_t steps) {
  return trace.dates_crashes || (steps < trace.steps.size() && trace.steps[steps].is_stop);
}

// How many steps the run has before this process crashes; 0 if it took none. It may have been idle for long by then,
// and a planned crash may never have come.
std::size_t end_of_life(const world::Trace& trace, std::uint32_t process, bool survives_restarts) {
  std::size_t after_last_step = 0;
  std::size_t crash = 0;
  for (std::size_t at = 0; at < trace.steps.size(); ++at) {
    if (trace.steps[at].process != process) continue;
    if (trace.steps[at].kind != world::EventKind::kCrash) {
      after_last_step = at + 1;
      crash = trace.steps.size();
    } else if (after_last_step > 0) {
      crash = at;
      if (!survives_restarts) break;
    }
  }
  return is_dated(trace, crash) ? crash : after_last_step;
}

// What the earlier run says of safety: its violations, and what only it has tested. Returns the first added violation.
std::optional<std::string> add_safety(const Experiment& experiment, const VerbResult& earlier, const std::string& note,
                                      VerbResult& result) {
  const std::span<const PropertyInfo> properties = find_protocol(experiment).properties;
  std::optional<std::string> added;
  for (const PropertyVerdict& found : earlier.verdicts) {
    const auto property = std::ranges::find(properties, found.property, &PropertyInfo::name);
    const auto verdict = std::ranges::find(result.verdicts, found.property, &PropertyVerdict::property);
    if (property == properties.end() || property->kind != PropertyKind::kAlways || verdict == result.verdicts.end())
      continue;
    if (found.verdict == Verdict::kHolds && experiment::is_untested(*verdict)) *verdict = found;
    if (found.verdict != Verdict::kViolated || verdict->verdict == Verdict::kViolated) continue;
    *verdict = {found.property, Verdict::kViolated, verdict->seconds, note};
    if (!added) added = found.property;
  }
  return added;
}

using Replay = VerbResult (*)(const Experiment&, const world::Trace&);

// Of a simulated run, as if no fault were planned from this tick on.
VerbResult replay_before(std::uint64_t tick, const Experiment& experiment, world::Trace prefix, Replay replay) {
  using Running = faults::Mixed<Erased>;
  const Running::Config config(modules::honest_config<Erased>(experiment), experiment.faults);
  Experiment earlier = experiment;
  earlier.faults = Running::plan_before(config, tick);
  prefix.violation.clear();
  prefix.failure.reset();
  cut_before(experiment, earlier.faults, Running::correct_under(config, earlier.faults), tick, prefix);
  return replay(earlier, prefix);
}

// If a violation shows only before a crash, a simulation has cut its trace there already.
void add_evidence_of_simulation(const Experiment& experiment, const world::Trace& trace, Replay replay,
                                VerbResult& result) {
  for (const std::uint64_t tick : trusted_ticks(experiment, facts_in(experiment))) {
    if (std::ranges::none_of(result.verdicts, experiment::is_untested)) return;
    VerbResult found = replay_before(tick, experiment, trace, replay);
    std::erase_if(found.verdicts, [](const PropertyVerdict& one) { return one.verdict != Verdict::kHolds; });
    add_safety(experiment, found, "", result);
  }
}

// A process whose crash is planned after the end of a simulation owes progress like any other.
void doubt_progress(const Experiment& experiment, const world::Trace& trace, Replay replay, VerbResult& result) {
  const auto is_late = [&](const faults::CrashFault& crash) { return crash.at_tick.count > experiment.max_ticks; };
  if (!trace.violation.empty() || std::ranges::none_of(experiment.faults.crashes, is_late)) return;
  const VerbResult found = replay_before(experiment.max_ticks + 1, experiment, trace, replay);
  for (const PropertyInfo& property : find_protocol(experiment).properties) {
    const auto verdict = std::ranges::find(result.verdicts, property.name, &PropertyVerdict::property);
    const auto other = std::ranges::find(found.verdicts, property.name, &PropertyVerdict::property);
    if (!is_liveness(property.kind) || verdict == result.verdicts.end() || other == found.verdicts.end()) continue;
    if (verdict->verdict == Verdict::kHolds && other->verdict != Verdict::kHolds)
      *verdict = {verdict->property, Verdict::kUnknown, verdict->seconds, "not for a process whose crash never came"};
  }
}

// A real run as if no later fault were to come.
struct EarlierRun {
  Experiment experiment;
  world::Trace trace;

  void count_as_correct(std::uint32_t process) {
    std::erase(trace.faulty, process);
    std::erase_if(experiment.faults.crashes, [&](const auto& crash) { return crash.process.value == process; });
    experiment.faults.churned.erase(ProcessId{process});
    if (trace.experiment.contains("faults") && trace.experiment["faults"].contains("crashes"))
      std::erase_if(trace.experiment["faults"]["crashes"].get_ref<nlohmann::json::array_t&>(),
                    [&](const nlohmann::json& crash) { return crash.at("process") == process; });
  }

  void keep_down(std::uint32_t process) {
    count_as_correct(process);
    const auto is_crash = [&](const auto& step) {
      return step.process == process && step.kind == world::EventKind::kCrash;
    };
    const auto crash = std::ranges::find_if(trace.steps, is_crash);
    const std::uint64_t tick = (crash == trace.steps.end() ? trace.steps.back() : *crash).tick;
    experiment.faults.crashes.push_back({ProcessId{process}, Ticks{tick}, {}});
    trace.experiment["faults"]["crashes"].push_back({{"process", process}, {"at_tick", tick}});
  }
};

// By the number of steps before, the latest first.
using EndsOfTrust = std::multimap<std::size_t, std::uint32_t, std::greater<>>;

// Of each process that a uniform monitor hears only so long.
EndsOfTrust first_restarts(const Experiment& experiment, const world::Trace& trace, const EndsOfTrust& crashed) {
  EndsOfTrust restarts;
  if (!hears_until_restart(facts_in(experiment))) return restarts;
  for (const auto& [end, process] : crashed) {
    if (experiment.faults.churned.contains(ProcessId{process})) continue;
    const auto is_restart = [&](const world::TraceStep& step) {
      return step.process == process && step.kind == world::EventKind::kRestart;
    };
    const auto restart = std::ranges::find_if(trace.steps | std::views::drop(end), is_restart);
    // A planned restart hides the process even if the run ends before it.
    if (restart != trace.steps.end() || std::ranges::contains(trace.faulty, process))
      restarts.emplace(restart - trace.steps.begin(), process);
  }
  return restarts;
}

// Those that the plan makes faulty although the protocol assumes that they never are.
ProcessSet trusted_but_faulty(const Experiment& experiment) {
  const ProtocolTable& table = *modules::loaded_module(experiment.protocol).table;
  ProcessSet faulty = faults::discounted(experiment.faults, !table.facts.has_durable);
  if (table.fallible == nullptr || faulty.empty()) return {};
  const std::vector<ProcessId> fallible = Erased::fallible(modules::honest_config<Erased>(experiment));
  if (fallible.empty()) return {};
  for (const ProcessId id : fallible) faulty.erase(id);
  ProcessSet servers;
  faulty.for_each([&](ProcessId id) {
    if (id.value < experiment.n) servers.insert(id);
  });
  return servers;
}

void name_limits_of_crashes(const Experiment& experiment, std::size_t crashes, bool are_dated, VerbResult& result) {
  name_never_correct(experiment, true, result);
  name_unjudged(crashes, result);
  world::Scope scope;
  scope.limit("churn", experiment.churn.has_value(),
              facts_in(experiment).sees_restarted ? "a process counts as correct only until it first leaves"
                                                  : "what a process has output counts only until it first leaves");
  // Real nodes then break the order of effects, which may be all that a violation rests on.
  const bool is_suspect = experiment::exit_status(result) == experiment::kExitViolated;
  const bool has_crashes = !experiment.faults.crashes.empty() || !experiment.deploy.kills.empty() || experiment.churn;
  scope.limit("shaped_crash", is_suspect && has_crashes && experiment.deploy.shape,
              "a crash also loses the messages that /deploy/shape still delays, which a real link would deliver");
  const auto is_of_disk = [](const faults::CrashFault& crash) { return crash.by != faults::CrashCause::kKill; };
  scope.limit("disk_crash", is_suspect && std::ranges::any_of(experiment.faults.crashes, is_of_disk),
              "a crash by a disk fault loses all outputs of its step, although the write may survive");
  scope.limit("last_step", !are_dated, "a process that crashes is judged only up to its last step");
  if (!scope.limits.empty()) experiment::add_scope(scope, result);
}

}  // namespace

void name_unjudged(std::size_t crashes, VerbResult& result) {
  if (crashes <= kJudgedCrashes) return;
  world::Scope scope;
  scope.limit("before_crashes", true,
              fmt::format("outputs of processes that crash were judged only up to crash number {}", kJudgedCrashes));
  experiment::add_scope(scope, result);
}

void name_never_correct(const Experiment& experiment, bool has_kills, VerbResult& result) {
  const bool restarts =
      std::ranges::any_of(experiment.faults.crashes, [](const auto& one) { return one.restart_at_tick.has_value(); }) ||
      (has_kills && std::ranges::any_of(experiment.deploy.kills,
                                        [](const experiment::Kill& one) { return one.restart_after_ms.has_value(); }));
  const ProtocolFacts& facts = facts_in(experiment);
  world::Scope scope;
  scope.limit("crash_strategy", std::ranges::any_of(experiment.faults.byzantine, faults::only_stops),
              "a server with the strategy crash never counts as correct");
  const auto begins_late = [](const faults::ByzantineFault& fault) { return fault.from_tick.count > 0; };
  scope.limit("from_tick", std::ranges::any_of(experiment.faults.byzantine, begins_late),
              "a server with strategies does not count as correct before their from_tick either");
  scope.limit("forgetful", restarts && !facts.has_durable,
              fmt::format("without durable state, a process is faulty once it restarts{}",
                          facts.sees_restarted ? "" : ", and its outputs are no longer judged"));
  // Such a monitor may demand an output of everybody.
  const ProcessSet liars = faults::discounted(experiment.faults, false);
  scope.limit("unseen",
              facts.sees_restarted && !liars.empty() && experiment::exit_status(result) == experiment::kExitViolated,
              fmt::format("the monitor gets no output of {}, whose strategies may lie", to_text(liars)));
  const ProcessSet trusted = trusted_but_faulty(experiment);
  scope.limit("trusted", !trusted.empty(),
              fmt::format("the protocol trusts {}, but the plan makes it faulty, so its monitor may miss outputs",
                          to_text(trusted)));
  if (!scope.limits.empty()) experiment::add_scope(scope, result);
}

void judge_before_crashes(const Experiment& experiment, const world::Trace& trace,
                          VerbResult (*replay)(const Experiment&, const world::Trace&), VerbResult& result) {
  if (trace.engine == "simulate") {
    add_evidence_of_simulation(experiment, trace, replay, result);
    doubt_progress(experiment, trace, replay, result);
  }
  if (trace.engine != "node") return;
  const ProtocolEntry& entry = find_protocol(experiment);
  EndsOfTrust crashed;
  std::vector<std::uint32_t> stayed_up;
  crashing_in(experiment, trace).for_each([&](ProcessId process) {
    const bool survives_restarts = entry.has_durable && !experiment.faults.churned.contains(process);
    const std::size_t end = end_of_life(trace, process.value, survives_restarts);
    if (end == 0) return;
    if (trace.dates_crashes && end == trace.steps.size()) return stayed_up.push_back(process.value);
    crashed.emplace(end, process.value);
  });
  if (crashed.empty() && stayed_up.empty()) return name_limits_of_crashes(experiment, 0, true, result);
  EarlierRun earlier{experiment, trace};
  // Only this form of the run explains the violation.
  const auto keep_prefix = [&](const std::optional<std::string>& violation) {
    if (!result.traces.empty() || experiment.churn) return;
    world::Trace prefix = earlier.trace;
    if (violation) world::set_violation(prefix, *violation, entry.properties);
    keep_real_run("before-crash.trace.jsonl", std::move(prefix), entry.properties, result);
  };
  for (const std::uint32_t process : stayed_up) earlier.count_as_correct(process);
  const bool has_recorded_violation = !std::exchange(earlier.trace.violation, {}).empty();  // it may show only earlier
  if (has_recorded_violation || !stayed_up.empty()) result = replay(earlier.experiment, earlier.trace);
  if (!stayed_up.empty() && experiment::exit_status(result) == experiment::kExitViolated) keep_prefix(std::nullopt);
  const bool are_dated = std::ranges::all_of(crashed, [&](const auto& crash) { return is_dated(trace, crash.first); });
  name_limits_of_crashes(experiment, crashed.size(), are_dated, result);
  EndsOfTrust restarted = first_restarts(experiment, trace, crashed);
  while (!crashed.empty()) {
    const bool is_restart = !restarted.empty() && restarted.begin()->first >= crashed.begin()->first;
    EndsOfTrust& ends = is_restart ? restarted : crashed;
    const auto [end, process] = *ends.begin();
    earlier.trace.steps.resize(end);
    if (is_restart) {
      earlier.keep_down(process);
    } else {
      earlier.count_as_correct(process);
    }
    const std::string note = fmt::format("before p{} {}", process, is_restart ? "restarted" : "crashed");
    if (ends.size() <= kJudgedCrashes)
      if (const auto added = add_safety(experiment, replay(earlier.experiment, earlier.trace), note, result))
        keep_prefix(added);
    ends.erase(ends.begin());
  }
}

std::vector<std::uint64_t> trusted_ticks(const Experiment& experiment, const ProtocolFacts& facts) {
  if (experiment.only_measures) return {};
  std::set<std::uint64_t> ticks;
  for (const std::set<std::uint64_t>& ends : ends_of_trust(experiment, facts))
    ticks.insert_range(ends | std::views::take(kJudgedCrashes));
  return {std::from_range, ticks};
}

void name_limits_of_trust(const Experiment& experiment, VerbResult& result) {
  if (experiment.only_measures) return;
  const ProtocolFacts& facts = facts_in(experiment);
  name_never_correct(experiment, false, result);
  const char* const churned =
      facts.sees_restarted ? kChurnedAreNotCorrect : "outputs of processes under churn are not judged";
  if (experiment.churn) experiment::add_scope({{}, {}, {{"churn", churned}}}, result);
  if (experiment.processing || experiment.crypto)
    experiment::add_scope({{}, {}, {{"queued", kOutputsSkipQueue}}}, result);
  const auto [crashes, restarts] = ends_of_trust(experiment, facts);
  name_unjudged(std::max(crashes.size(), restarts.size()), result);
}

void cut_before(const Experiment& experiment, const faults::FaultPlan& plan, const ProcessSet& correct,
                std::uint64_t tick, world::Trace& trace) {
  std::erase_if(trace.steps, [tick](const world::TraceStep& step) {
    return step.tick >= tick && (step.tick > 0 || step.kind != world::EventKind::kStart);
  });
  std::erase_if(trace.faulty, [&](std::uint32_t id) { return correct.contains(ProcessId{id}); });
  trace.experiment["faults"]["crashes"] = faults::write_fault_plan(plan).at("crashes");
  spell_out_churn(experiment, trace.experiment);
}

}  // namespace parley::verbs
