#include "verbs/explore/deep_search.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <set>

#include "checker/explore/search.hpp"
#include "experiment/readers/schedule_settings.hpp"
#include "modules/instance.hpp"
#include "modules/module.hpp"
#include "support/counted.hpp"
#include "verbs/explore/choose_search.hpp"

namespace parley::verbs {
namespace {

bool wants_deep_search(const Experiment& experiment, const VerbOptions& verb, const VerbResult& result) {
  if (verb.walks == 0U || (verb.stop != nullptr && *verb.stop)) return false;
  if (std::ranges::any_of(result.traces, &experiment::KeptTrace::counterexample)) return false;
  if (modules::loaded_module(experiment.protocol).table->within_bounds != nullptr) return false;  // campaigns ignore it
  if (verb.engine == "random") return true;
  return is_bounded_result(result) && (verb.walks || !experiment::schedule_settings(experiment).max_departures);
}

// Liveness is left out: a small instance stalls at its own limits, such as a last view.
std::vector<std::string> open_safety_properties(const ProtocolEntry& entry, const VerbResult& result) {
  std::vector<std::string> names;
  for (const PropertyInfo& property : entry.properties)
    for (const PropertyVerdict& verdict : result.verdicts)
      if (property.kind == PropertyKind::kAlways && verdict.property == property.name)
        names.push_back(verdict.property);
  return names;
}

Experiment campaign_of_exploration(const Experiment& experiment, const std::vector<std::string>& properties) {
  const experiment::ExploreSection& budgets = experiment.explore;
  const experiment::ScheduleSettings settings = experiment::schedule_settings(experiment);
  const ErasedConfig config = modules::honest_config<Erased>(experiment.explored());
  const ServerWeights weights = server_weights(config);
  std::uint64_t named = 0;
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine)
    if (fault.process.value < experiment.n) named += weights.empty() ? 1 : weights[fault.process.value];
  nlohmann::json document = experiment.explored().document;
  nlohmann::json& attack = document["attack"] = nlohmann::json::object();
  attack["faulty"] = budgets.faulty.value_or(named);
  attack["crashes"] = std::min(budgets.crashes, budgets.restarts);
  attack["duplication"] = budgets.duplications > 0;
  // For safety a loss is the same as a long delay, unless links are ordered or delays bounded.
  attack["loss"] = !experiment.network.fifo && !(settings.is_timed && experiment.network.synchrony);
  attack["pin"].push_back("all");
  attack["properties"] = properties;
  if (settings.is_timed) {
    attack["timing"] = "timed";
    attack["clock_drift"] = settings.clock_drift;
  }
  return experiment::parse_experiment(std::move(document), experiment.file);
}

// The key of the experiment that rules the run out; empty if none does.
std::string_view key_against_run(const Experiment& experiment, double timer_firings, const world::Trace& trace) {
  const experiment::ExploreSection& budgets = experiment.explore;
  if (trace.experiment.value("n", experiment.n) != experiment.n) return "n";
  for (const std::uint32_t id : trace.faulty)
    if (!budgets.faulty &&
        std::ranges::count(experiment.faults.byzantine, ProcessId{id}, &faults::ByzantineFault::process) == 0)
      return "faults/byzantine";
  if (budgets.max_depth > 0 && trace.steps.size() > budgets.max_depth) return "explore/max_depth";
  const auto is_faulty = [&](std::uint32_t id) { return std::ranges::count(trace.faulty, id) > 0; };
  std::map<std::uint32_t, std::uint32_t> firings;
  std::set<std::array<std::uint32_t, 3>> delivered;
  std::uint32_t duplications = 0;
  std::uint32_t crashes = 0;
  for (const world::TraceStep& step : trace.steps) {
    if (is_faulty(step.process)) continue;
    if (step.kind == world::EventKind::kTimer && ++firings[step.process] > timer_firings)
      return "explore/timer_firings";
    if (step.kind == world::EventKind::kCrash && ++crashes > budgets.crashes) return "explore/crashes";
    if (step.kind != world::EventKind::kDeliver || is_faulty(step.from)) continue;
    if (!delivered.insert({step.from, step.sequence, step.process}).second && ++duplications > budgets.duplications)
      return "explore/duplications";
  }
  return {};
}

void adopt_campaign_finding(const Experiment& experiment, experiment::KeptTrace kept, VerbResult& result) {
  const std::string property = kept.trace.violation;
  const auto firings = result.metrics.find("timer_firings");
  const std::string_view key = key_against_run(
      experiment, firings == result.metrics.end() ? experiment.explore.timer_firings : firings->second, kept.trace);
  kept.counterexample = key.empty();
  kept.name = fmt::format("explore-{}-{}.trace.jsonl", property, key.empty() ? "counterexample" : "out-of-scope");
  if (key.empty()) {
    const auto known = std::ranges::find(result.verdicts, property, &PropertyVerdict::property);
    (known == result.verdicts.end() ? result.verdicts.emplace_back() : *known) = PropertyVerdict{
        property, Verdict::kViolated, result.seconds, "by a campaign, " + counted(kept.trace.steps.size(), "step")};
  } else {
    result.lines.push_back(
        fmt::format("a campaign violated {} in a run that {} rules out; see {}", property, key, kept.name));
  }
  result.traces.push_back(std::move(kept));
}

}  // namespace

void add_deep_search(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb,
                     VerbResult& result) {
  const std::vector<std::string> properties = open_safety_properties(entry, result);
  if (properties.empty() || !wants_deep_search(experiment, verb, result)) return;
  VerbOptions options = verb;
  options.runs = verb.walks;
  options.effort = kDefaultEffort;
  if (verb.engine == "random") options.runs = verb.walks.value_or(explore::Walks{}.count);
  VerbResult campaign = entry.attack(campaign_of_exploration(experiment, properties), options);
  result.seconds += campaign.seconds;
  result.metrics["campaign_runs"] = campaign.metrics["runs"];
  for (experiment::KeptTrace& kept : campaign.traces)
    if (kept.counterexample) adopt_campaign_finding(experiment, std::move(kept), result);
}

}  // namespace parley::verbs
