#include "verbs/explore/explore_summary.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fmt/format.h>
#include <span>
#include <string_view>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "checker/explore/fingerprint.hpp"
#include "experiment/evidence.hpp"
#include "experiment/machine.hpp"
#include "experiment/ranks.hpp"
#include "experiment/scope.hpp"
#include "modules/instance.hpp"
#include "modules/libraries.hpp"
#include "modules/loaded.hpp"
#include "support/counted.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"

namespace parley::verbs {

namespace {

constexpr std::string_view kNotChecked = "not checked: ";

// What a search may take unless told otherwise: half of the machine's memory, so that it ends with a verdict of
// `unknown` before the machine ends it.
std::uint64_t half_of_memory_mib() {
  return std::max<std::uint64_t>(experiment::memory_bytes() >> 21, 1);
}

void print_progress(const explore::Progress& progress) {
  fmt::print(stderr, "\rexplore: {} states, {} transitions, depth {}, {:.0f} s ", progress.states, progress.transitions,
             progress.depth, progress.seconds);
}

void keep(const Experiment& experiment, const explore::PropertyReport& report, VerbResult& result) {
  if (!report.trace) return;
  const bool counterexample = report.verdict == Verdict::kViolated;
  world::Trace trace = *report.trace;
  trace.experiment = experiment.document;
  const std::string kind = counterexample ? "counterexample" : "witness";
  result.traces.push_back(
      {fmt::format("explore-{}-{}.trace.jsonl", report.property.name, kind), std::move(trace), counterexample});
}

void add_metrics(const explore::ExploreResult& found, VerbResult& result) {
  result.metrics["states"] = static_cast<double>(found.states);
  result.metrics["transitions"] = static_cast<double>(found.transitions);
  result.metrics["states_per_second"] = found.states_per_second;
  result.metrics["bytes_per_state"] = found.seen_bytes_per_state;
  result.metrics["total_bytes_per_state"] = found.bytes_per_state;
  result.metrics["depth"] = found.depth;
  if (found.searches > 1) result.metrics["searches"] = found.searches;
  result.metrics["ends"] = static_cast<double>(found.ends);
  result.metrics["cuts"] = static_cast<double>(found.cuts);
  result.metrics["local_states"] = static_cast<double>(found.locals);
  result.metrics["alphabet"] = static_cast<double>(found.alphabet);
  result.metrics["collision_probability"] = found.collision_probability;
  if (found.out_of_bounds > 0) result.metrics["out_of_bounds"] = static_cast<double>(found.out_of_bounds);
  if (found.race.walks > 0) result.metrics["walks"] = static_cast<double>(found.race.walks);
  if (found.race.walks > 0) result.metrics["walk_steps"] = static_cast<double>(found.race.steps);
  if (found.liveness.states == 0) return;
  result.metrics["liveness_states"] = static_cast<double>(found.liveness.states);
  result.metrics["liveness_cycles"] = static_cast<double>(found.liveness.cycles);
  result.metrics["liveness_seconds"] = found.liveness.seconds;
}

// What a checkpoint must agree on: the experiment, the options that change the search, and the program.
std::uint64_t checkpoint_key(const Experiment& experiment, const VerbOptions& verb) {
  const std::string text = fmt::format("{} {} {} {}{}", modules::with_digests_of_files(experiment.document).dump(),
                                       verb.symmetry, verb.reduction, modules::code_identity(experiment.protocol),
                                       modules::libraries_of_protocol(experiment.protocol));
  return explore::fingerprint_bytes(std::as_bytes(std::span(text)));
}

// The key is one digest of experiment and program, so after an upgrade neither can be checked.
explore::CheckpointPlan plan_at(const std::filesystem::path& file, const Experiment& experiment,
                                const VerbOptions& verb) {
  const std::uint64_t own = checkpoint_key(experiment, verb);
  const std::uint64_t key = verb.adopt_checkpoint ? explore::stored_key(file).value_or(own) : own;
  if (key != own)
    support::complain("warning: adopting " + file.string() +
             " unchecked; the verdicts are valid only if protocol, experiment and options are unchanged");
  return {file, key};
}

explore::CheckpointPlan checkpoint_plan(const Experiment& experiment, const VerbOptions& verb) {
  if (verb.engine != "bfs")
    throw InputError("command line", "--checkpoint", "expected the engine bfs; the others cannot save a search");
  const std::filesystem::path folder = std::filesystem::absolute(verb.checkpoint).parent_path();
  if (access(folder.c_str(), W_OK | X_OK) != 0)
    throw InputError(
        "command line", "--checkpoint",
        fmt::format("expected a file in a folder that can be written; {}: {}", folder.string(), std::strerror(errno)));
  return plan_at(verb.checkpoint, experiment, verb);
}

explore::CheckpointPlan spill_plan(const Experiment& experiment, const VerbOptions& verb) {
  if (verb.engine != "bfs")
    throw InputError("command line", "--spill", "expected the engine bfs; the others cannot save a search");
  std::error_code error;
  std::filesystem::create_directories(verb.spill, error);
  if (!std::filesystem::is_directory(verb.spill, error))
    throw InputError("command line", "--spill", "expected a folder; cannot make " + verb.spill.string());
  return plan_at(verb.spill / "search.checkpoint", experiment, verb);
}

// The reduction may have to search several times; a file knows one search, and a walk leaves out nothing.
void check_partial_order(const VerbOptions& verb) {
  if (!verb.partial_order) return;
  const std::string_view other = !verb.checkpoint.empty()  ? "--checkpoint"
                                 : !verb.spill.empty()     ? "--spill"
                                 : verb.engine == "random" ? "--engine random"
                                                           : "";
  if (!other.empty())
    throw InputError("command line", "--partial-order", fmt::format("expected no {} beside it", other));
}

explore::Engine engine_of(const Experiment& experiment, const VerbOptions& verb) {
  if (verb.walks == 0U && verb.engine == "random")
    throw InputError("command line", "--walks", "expected at least 1 for the engine random");
  if (verb.walks > 0U && verb.engine != "random" && experiment.is_plain)
    throw InputError("command line", "--walks", "expected the engine random; no walks race beside an abstract model");
  if (verb.engine == "bounded" && experiment.is_plain)
    throw InputError("command line", "--engine", "expected bfs, dfs or random; an abstract model has no timely run");
  if (verb.engine == "dfs") return explore::Engine::kDepthFirst;
  if (verb.engine == "random") return explore::Engine::kRandom;
  return verb.engine == "deepening" ? explore::Engine::kDeepening : explore::Engine::kBreadthFirst;
}

// Runs that go on for ever take a graph in memory, so they are looked at on their own only where it is small.
std::uint64_t liveness_states(const VerbOptions& verb) {
  constexpr std::uint64_t kAutomatic = 2'000'000;
  if (verb.liveness == "off") return 0;
  return verb.liveness == "on" ? ~std::uint64_t{0} : kAutomatic;
}

// Where time-outs have no end, nor has a run, and its states get larger with every message that it leaves behind: a
// search that goes down first must turn back. Others end by themselves, and may be deep.
std::uint32_t max_depth(const Experiment& experiment, const VerbOptions& verb) {
  constexpr std::uint32_t kDeepestDive = 1'000;
  const experiment::ExploreSection& section = experiment.explore;
  const bool endless = !experiment.is_plain && section.timer_firings == explore::ExploreOptions::kUnlimited;
  if (section.max_depth == 0 && verb.engine == "dfs" && endless) return kDeepestDive;
  return static_cast<std::uint32_t>(section.max_depth);
}

// What an exhausted search leaves open.
std::string gap_of(const explore::ExploreResult& found, const explore::PropertyReport& report) {
  const bool endless = is_liveness(report.property.kind);
  if (found.outcome != explore::Outcome::kExhausted) return {};
  if (!found.coins.complete) return ", but not for every value of the common coins";
  if (found.out_of_bounds > 0)
    return report.verdict == Verdict::kHolds ? ", within the protocol's bounds" : ", but within_bounds cut some runs";
  if (report.verdict == Verdict::kHolds && report.property.kind == PropertyKind::kAlways && found.cuts > 0)
    return ", within the budgets";
  if (report.verdict != Verdict::kUnknown) return {};
  if (found.cuts > 0) return ", but some runs were truncated by a budget or end with a process down (cuts)";
  if (endless && !found.liveness.incomplete.empty())
    return fmt::format(", infinite runs not checked: {} (--liveness on)", found.liveness.incomplete);
  if (endless && found.liveness.cut)
    return ", but some cycles exist only because a budget is spent or a process is down";
  return {};
}

// What a verdict on a property rests on.
std::string note_of(const explore::ExploreResult& found, const explore::PropertyReport& report) {
  std::string note(to_string(found.outcome));
  if (report.trace && report.trace->loop_from) {
    note += fmt::format(", {} steps, of which {} go on for ever", report.trace->steps.size(),
                        report.trace->steps.size() - *report.trace->loop_from);
  } else if (report.trace && report.trace->failure) {
    note += fmt::format(", after {} steps a handler of process {} {}", report.trace->steps.size(),
                        report.trace->failure->step.process, report.trace->failure->what);
  } else if (report.trace) {
    note += ", " + counted(report.trace->steps.size(), "step");
  } else {
    note += gap_of(found, report);
  }
  return note;
}

Strength strength_of_search(const explore::ExploreResult& found, const VerbOptions& verb) {
  if (verb.engine == "random") return Strength::kSampled;
  const bool is_whole = found.outcome == explore::Outcome::kExhausted && found.coins.complete &&
                        !found.timers_blocked && found.out_of_bounds == 0;
  return is_whole ? Strength::kExhaustive : Strength::kBounded;
}

experiment::VerdictReason reason_of(const explore::ExploreResult& found, const explore::PropertyReport& report) {
  if (report.property.kind == PropertyKind::kSometimes && report.verdict != Verdict::kUnknown)
    return report.verdict == Verdict::kHolds ? experiment::VerdictReason::kWitnessed
                                             : experiment::VerdictReason::kNotWitnessed;
  return found.outcome == explore::Outcome::kMemory ? experiment::VerdictReason::kMemory
                                                    : experiment::VerdictReason::kNone;
}

void add_search_lines(const explore::ExploreResult& found, VerbResult& result) {
  if (found.out_of_bounds > 0)
    result.lines.push_back(fmt::format("within_bounds cut the search at {} local states", found.out_of_bounds));
  if (found.race.found_steps > 0)
    result.lines.push_back(fmt::format(
        "random walk {} found a violation in {} steps; it was shortened, but --walks 0 searches for the shortest",
        found.race.walks, found.race.found_steps));
}

}  // namespace

explore::Synchrony synchrony_of(const Experiment& experiment) {
  return experiment.explore.eventually_synchronous ? explore::Synchrony::kEventual : explore::Synchrony::kNever;
}

explore::ExploreOptions explore_options(const Experiment& experiment, const VerbOptions& verb,
                                        std::span<const PropertyInfo> properties) {
  check_partial_order(verb);
  const experiment::ExploreSection& section = experiment.explore;
  explore::ExploreOptions options;
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine) options.byzantine.insert(fault.process);
  options.values = section.values;
  options.max_sequence = section.max_sequence;
  options.explore_starts = section.explore_starts;
  options.crashes = section.crashes;
  options.restarts = section.restarts;
  options.losses = section.losses;
  options.duplications = section.duplications;
  options.timer_firings = section.timer_firings;
  options.engine = engine_of(experiment, verb);
  options.walks = {verb.seed, verb.walks.value_or(options.walks.count)};
  options.race.max_walks = verb.walks.value_or(UINT64_MAX);
  options.liveness_states = liveness_states(verb);
  options.synchrony = synchrony_of(experiment);
  options.threads = verb.threads;
  options.stop_at = options.invariants = modules::wanted_of(experiment, properties);
  options.loses_at_crashed = std::ranges::any_of(properties, [&](const PropertyInfo& property) {
    return is_liveness(property.kind) && modules::is_wanted(experiment, property.name);
  });
  options.symmetry = verb.symmetry;
  options.reduction = verb.reduction;
  options.partial_order = verb.partial_order;
  options.limits.max_depth = max_depth(experiment, verb);
  options.limits.max_states = verb.max_states.value_or(section.max_states);
  options.limits.max_bytes = static_cast<std::size_t>(verb.max_memory_mib.value_or(half_of_memory_mib())) << 20;
  if (!verb.checkpoint.empty()) options.limits.checkpoint = checkpoint_plan(experiment, verb);
  if (!verb.spill.empty()) options.limits.spill = spill_plan(experiment, verb);
  for (const auto* plan : {&options.limits.checkpoint, &options.limits.spill}) {
    if (*plan && (*plan)->key != checkpoint_key(experiment, verb)) options.invariants = {};  // adopted
    if (*plan && explore::has_first_format((*plan)->file)) options.cuts_steps = false;
    if (*plan && explore::has_old_format((*plan)->file)) options.has_old_crashes = true;
  }
  options.limits.stop = verb.stop;
  if (verb.ranks != nullptr) {
    if (verb.engine != "bfs" || !verb.checkpoint.empty() || !verb.spill.empty())
      throw InputError("command line",
                       !verb.checkpoint.empty() ? "--checkpoint"
                       : !verb.spill.empty()    ? "--spill"
                                                : "--engine",
                       "expected one process; MPI ranks support only breadth-first search in memory");
    options.limits.peers = verb.ranks;
  }
  if (verb.progress) options.limits.progress = print_progress;
  return options;
}

VerbResult summarise(const Experiment& experiment, const VerbOptions& verb, explore::ExploreResult found) {
  if (verb.progress) fmt::print(stderr, "\r\033[K");  // only a terminal is shown the progress
  VerbResult result;
  result.verb = "explore";
  result.file = experiment.file.string();
  result.seed = verb.seed;
  result.seconds = found.seconds + found.liveness.seconds;
  for (const explore::PropertyReport& report : found.properties) {
    if (!modules::is_wanted(experiment, report.property.name) && report.property.name != kHandlersReturn.name) continue;
    const bool endless = is_liveness(report.property.kind);
    result.verdicts.push_back({std::string(report.property.name), report.verdict,
                               found.seconds + (endless ? found.liveness.seconds : 0), note_of(found, report)});
    result.verdicts.back().reason = reason_of(found, report);
    result.verdicts.back().strength = strength_of_search(found, verb);
    experiment::require_evidence(report.property, std::ranges::count(found.untested, report.property.name) == 0,
                                 result.verdicts.back());
    keep(experiment, report, result);
  }
  for (const auto& [property, reason] : found.unchecked) {
    if (!modules::is_wanted(experiment, property.name)) continue;
    const std::string why = reason.empty() ? "the build that began the adopted search may not have had it" : reason;
    result.verdicts.push_back(experiment::unknown_verdict(std::string(property.name),
                                                          experiment::VerdictReason::kNotChecked,
                                                          std::string(kNotChecked) + why, found.seconds));
  }
  add_metrics(found, result);
  add_search_lines(found, result);
  if (verb.engine == "deepening") result.metrics["faults"] = found.faults;
  if (found.on_disk) result.metrics["on_disk"] = 1;
  if (!verb.checkpoint.empty() || !verb.spill.empty())
    result.metrics["resumed_at"] = static_cast<double>(found.resumed_at);
  if (experiment.is_plain) experiment::add_scope({{}, {}, {{"instance", "one instance of an abstract model"}}}, result);
  if (!found.asymmetry.empty()) result.lines.push_back("without symmetry: " + found.asymmetry);
  if (!found.checkpoint_failure.empty()) result.lines.push_back("checkpoint: " + found.checkpoint_failure);
  return result;
}

bool is_unchecked(const PropertyVerdict& verdict) {
  return verdict.reason == experiment::VerdictReason::kNotChecked;
}

void set_aside_unchecked(const Experiment& experiment, VerbResult& result) {
  if (experiment.document.contains("properties")) return;
  for (const PropertyVerdict& verdict : result.verdicts) {
    if (!is_unchecked(verdict)) continue;
    result.lines.push_back(fmt::format("invariant {} {}", verdict.property, verdict.note));
    result.details["not_checked"][verdict.property] = verdict.note.substr(kNotChecked.size());
  }
  std::erase_if(result.verdicts, is_unchecked);
}

}  // namespace parley::verbs
