#include "targets/core/search_route.hpp"

#include <fmt/format.h>

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/search/suspects.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/traces/foreign_body.hpp"
#include "explain/cause/trace_cause.hpp"
#include "modules/probes.hpp"
#include "protocols/core/random.hpp"
#include "support/cpu_clock.hpp"
#include "verbs/attack/attack_control.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/driver/suspects.hpp"
#include "verbs/driver/totals.hpp"

namespace parley::targets {
namespace {

constexpr std::string_view kUsualStem = "attack-counterexample";

bool runs_programs(const Experiment& experiment) {
  return experiment.protocol == foreign::kProtocolName;
}

driver::Example example_of(driver::Cause cause, bool is_violation, VerbResult found) {
  const auto kept = std::make_shared<const VerbResult>(std::move(found));
  const auto present = [kept](const std::string& stem) {
    VerbResult shown = *kept;
    shown.traces.front().name = stem + ".trace.jsonl";
    if (stem != kUsualStem)
      for (experiment::KeptFile& file : shown.files) file.name = stem + file.name.substr(file.name.find('.'));
    return shown;
  };
  return {std::move(cause), is_violation, present};
}

driver::Example early_example(const std::string& property, world::Trace trace, bool is_violation) {
  driver::Cause cause = is_violation ? explain::cause_of_steps(property, trace) : driver::Cause{property};
  VerbResult found;
  found.traces.push_back({"", std::move(trace), is_violation});
  return example_of(std::move(cause), is_violation, std::move(found));
}

driver::Batch batch_of(VerbResult result, std::span<const PropertyInfo> properties) {
  driver::Batch batch;
  batch.spent.runs = static_cast<std::uint64_t>(result.metrics["runs"]);
  if (result.metrics.contains("effort")) batch.spent.effort = result.metrics["effort"];
  batch.ending = driver::Ending::kUndecided;
  if (result.details.contains("scope")) {
    nlohmann::json& limits = result.details["scope"]["limits"];
    const auto name = limits.at(0).at("name").get<std::string>();
    batch.ending = name == faults::campaign::kEndedBySuspect ? std::nullopt : std::optional(driver::ending_named(name));
    limits.erase(0);
  }
  if (result.traces.empty()) {
    batch.result = std::move(result);
    return batch;
  }
  batch.ending.reset();
  batch.result.verdicts = result.verdicts;
  batch.result.metrics = result.metrics;
  batch.result.facts = result.facts;
  batch.result.details["scope"] = result.details["scope"];
  driver::Cause cause = explain::cause_of_finding(result, properties);
  batch.example = example_of(std::move(cause), true, std::move(result));
  return batch;
}

// Explaining a finding of kept nodes executes up to about twenty thousand steps (explain/code/code.cpp).
constexpr double kEffortOfExplaining = 1;

// The search has counted the run, and its own scope and gaps cover it.
driver::Batch batch_of_settled(VerbResult result, std::span<const PropertyInfo> properties) {
  verbs::hosted_protocol()->confirm(result);
  driver::Batch batch{.spent = {0, result.metrics["effort"]}};
  batch.result.verdicts = result.verdicts;
  for (const char* name :
       {"effort", "steps", "longest_run", "undecided_runs", "first_violation_run", "recorded_events", "shrunk_events"})
    if (result.metrics.contains(name)) batch.result.metrics[name] = result.metrics[name];
  if (result.traces.empty()) return batch;
  batch.spent.effort += kEffortOfExplaining;
  driver::Cause cause = explain::cause_of_finding(result, properties);
  result.details.erase("undelivered_kinds");
  batch.example = example_of(std::move(cause), true, std::move(result));
  return batch;
}

// Shrinking keeps only the property, so it can turn a new stall into one that the campaign has or accepts. The run is
// then reported as it was found.
void undo_slip(world::Trace unshrunk, const driver::Job& job, driver::Batch& batch) {
  const driver::Cause& shrunk = batch.example->cause;
  if (!shrunk.needs.contains(driver::kNothingElse) || shrunk.property != unshrunk.violation || !job.is_old(shrunk))
    return;
  batch.spent.effort += kEffortOfExplaining;
  explain::LookOfStall look = explain::look_of_stall(unshrunk);
  const auto is_kept = [&](const std::string& need) {
    return need != driver::kNothingElse && shrunk.needs.contains(need);
  };
  if (!look.names_places || std::ranges::any_of(look.cause.needs, is_kept)) return;
  VerbResult found;
  found.verdicts = batch.result.verdicts;
  found.lines = {"the counterexample violates " + unshrunk.violation,
                 "it is not shrunk, because shorter runs stall in another way"};
  found.traces.push_back({"", std::move(unshrunk), true});
  batch.example = example_of(std::move(look.cause), true, std::move(found));
}

driver::Suspect suspect_of(verbs::SuspectedRun run, std::uint32_t patience, std::span<const PropertyInfo> properties) {
  explain::LookOfStall look = explain::look_of_stall(run.trace);
  const std::uint32_t processes = run.trace.experiment.value("n", 0U);
  const std::string text = fmt::format("a stall of {} that is not confirmed; {}", look.cause.property, look.text);
  run.trace.violation.clear();
  const auto present = [text, trace = std::move(run.trace)](const std::string& stem) {
    VerbResult shown;
    shown.lines.push_back(fmt::format("{}: {}", stem, text));
    shown.traces.push_back({stem + ".trace.jsonl", trace, false});
    return shown;
  };
  const auto settle = [settle_run = std::move(run.settle), properties](const driver::Suspect::IsAlike& is_alike,
                                                                       const std::function<bool()>& is_over) {
    std::optional<VerbResult> result = settle_run(
        [&](const world::Trace& shorter) { return is_alike(explain::look_of_stall(shorter).cause); }, is_over);
    return result ? batch_of_settled(*std::move(result), properties)
                  : driver::Batch{.ending = driver::Ending::kInterrupt};
  };
  return {{std::move(look.cause), false, present}, look.names_places, patience, processes, settle};
}

driver::Batch run_search(const Experiment& experiment, VerbOptions verb, const OneAttack& attack,
                         const driver::Job& job) {
  const bool is_measured = runs_programs(experiment);  // nothing that Parley can count tells their CPU time
  support::CpuClock cpu;
  const double begun = cpu.read();
  double counted = begun;
  std::vector<bool> told;
  verbs::AttackControl control{job.budget.seconds.value_or(0), &support::steady_seconds};
  // One clock serves both limits: it shows the effort, or the same share of it as has passed of the time.
  const auto effort_clock = [&, start = support::steady_seconds()] {
    const double share =
        job.budget.seconds ? (support::steady_seconds() - start) / std::max(1e-3, *job.budget.seconds) : 0;
    return std::max(cpu.read(), begun + share * *job.budget.effort);
  };
  if (is_measured && job.budget.effort) control = {*job.budget.effort, effort_clock};
  constexpr double kOvertime = 5;  // times the effort; a limit on the time gets none
  if (!job.budget.seconds) control.overtime_seconds = kOvertime * control.seconds;
  control.advanced = [&](std::uint64_t runs, double effort, const std::vector<bool>& reached) {
    driver::Features features;
    told.resize(std::max(told.size(), reached.size()));
    for (std::uint32_t index = 0; index < reached.size(); ++index)
      if (reached[index] && !told[index]) features.push_back(index);
    told = reached;
    if (is_measured) counted += effort = cpu.read() - counted;
    job.advanced({runs, effort}, features);
  };
  std::optional<world::Trace> unshrunk;
  control.found = [&](const std::string& property, world::Trace trace) {
    // Under MPI only one rank would have it.
    if (faults::hosted_keeps_nodes && verb.ranks == nullptr) unshrunk = trace;
    job.keep(early_example(property, std::move(trace), true));
  };
  control.undecided = [&](const std::string& property, world::Trace trace) {
    job.keep(early_example(property, std::move(trace), false));
  };
  const std::span<const PropertyInfo> properties = verbs::find_protocol(experiment).properties;
  double shrinking = 0;
  const std::uint32_t patience = job.suspects != nullptr ? job.suspects->patience() : 0;
  if (faults::hosted_keeps_nodes) {
    control.shrunk = [&](double effort) { shrinking = effort; };
    control.suspected = [&](verbs::SuspectedRun run) {
      job.suspects->add(suspect_of(std::move(run), patience, properties));
    };
    if (job.suspects != nullptr)
      control.advanced =
          faults::campaign::Suspicion{control.advanced, patience, [&] { return job.suspects->is_due(); }};
  }
  verb.control = &control;
  if (job.number > 0) verb.seed = Rng::stream(verb.seed, job.number).below(1'000'000'000);
  verb.runs = job.budget.runs;
  verb.effort = job.budget.effort;
  VerbResult result = attack(experiment, verb);
  if (const verbs::HostedProtocol* hosted = verbs::hosted_protocol()) hosted->confirm(result);
  driver::Batch batch = batch_of(std::move(result), properties);
  if (faults::hosted_keeps_nodes && batch.example) batch.spent.effort += shrinking + kEffortOfExplaining;
  if (unshrunk && batch.example) undo_slip(*std::move(unshrunk), job, batch);
  if (is_measured) batch.spent.effort = cpu.read() - begun;
  return batch;
}

}  // namespace

driver::Route search_route(const Experiment& experiment, const VerbOptions& verb, const OneAttack& attack) {
  driver::Route route;
  route.is_search = true;
  const bool lacks_branches = runs_programs(experiment) || (verbs::hosted_protocol() != nullptr &&
                                                            modules::probe_of(experiment.protocol).probe == nullptr);
  route.features = lacks_branches ? "types of message" : "branches and kinds of message";
  route.shrinking_effort = runs_programs(experiment) || faults::hosted_keeps_nodes ? 0
                           : verbs::hosted_protocol() != nullptr                   ? 2
                                                                                   : 0.25;
  const Experiment first = experiment.attacked().front();
  std::vector<std::string> checked;
  for (const PropertyInfo& property : verbs::find_protocol(experiment).properties) {
    if (!first.properties.empty() && std::ranges::count(first.properties, property.name) == 0) continue;
    checked.emplace_back(property.name);
    if (property.kind != PropertyKind::kSometimes) route.separable.emplace(property.name);
  }
  route.run = [=](const driver::Job& job) {
    Experiment asked = experiment;
    std::vector<std::string> names = checked;
    if (std::erase_if(names, [&](const std::string& name) { return job.unchecked.contains(name); }) > 0)
      asked.properties = asked.attack.properties = names;
    return run_search(asked, verb, attack, job);
  };
  return route;
}

driver::Budget search_budget(const Experiment& experiment, const VerbOptions& verb, std::optional<double> time_limit) {
  constexpr double kShareOfTimeout = 0.9;  // the rest is for shrinking and for the report
  if (runs_programs(experiment) && (verb.runs || verb.effort)) return {verb.runs, verb.effort};
  if (verb.runs || verb.effort || time_limit) return {verb.runs, verb.effort, time_limit};
  if (runs_programs(experiment)) return {.seconds = experiment.parameters().json().value("time_limit", 1.0)};
  if (verb.timeout_seconds == 0) return {.effort = verbs::kDefaultEffort};
  return {.seconds = kShareOfTimeout * std::max(1e-3, experiment::seconds_left().value_or(verb.timeout_seconds))};
}

}  // namespace parley::targets
