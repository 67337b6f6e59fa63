#include "verbs/explore/promised_faults.hpp"

#include <fmt/format.h>

#include "experiment/merge.hpp"
#include "experiment/ranks.hpp"
#include "experiment/scope.hpp"
#include "modules/module.hpp"
#include "support/error.hpp"
#include "verbs/explore/faulty_sets.hpp"

namespace parley::verbs {
namespace {

constexpr std::uint64_t kPromisedStates = 200'000;

bool names_explored_faults(const nlohmann::json& document) {
  const nlohmann::json faulty = document.value("/explore/faulty"_json_pointer, nlohmann::json());
  return faulty.is_number() || (faulty.is_null() && document.contains("/explore/crashes"_json_pointer)) ||
         document.contains("/faults/byzantine"_json_pointer) ||
         (document.contains("faults") && document.at("faults").empty());
}

// With the faulty servers of a campaign. The explorer cannot keep to a choice of strategies, so with one they crash.
Experiment with_promised_faults(Experiment experiment, std::uint64_t faulty) {
  constexpr std::uint64_t kMostCrashes = 255;
  const experiment::AttackSection& attack = experiment.attack;
  if (!attack.properties.empty()) experiment.properties = attack.properties;  // only those are promised under faults
  if (modules::loaded_module(experiment.protocol).table->facts.tolerates_byzantine && attack.strategies.empty()) {
    experiment.explore.faulty = faulty;
    experiment.explore.crashes = 0;  // they would exceed t
  } else {
    experiment.document["explore"]["crashes"] = experiment.explore.crashes =
        static_cast<std::uint32_t>(std::min({faulty, std::uint64_t{experiment.n}, kMostCrashes}));
  }
  return experiment;
}

VerbResult search_promised(const ProtocolEntry& entry, const Experiment& experiment, VerbOptions verb) {
  const faults::ModelExtensions& assumed = experiment.attack.extensions;
  if (assumed.gossip || !assumed.corrupt_after.empty())
    throw NotApplicable("", "", "explore cannot assume attack/gossip or attack/corrupt_after");
  const std::uint64_t given = verb.max_states.value_or(experiment.explore.max_states);
  verb.max_states = given == 0 ? kPromisedStates : std::min(given, kPromisedStates);
  if (verb.engine != "bounded") verb.engine = "bfs";
  verb.walks = 0;
  verb.progress = false;
  verb.ranks = nullptr;
  verb.checkpoint.clear();
  verb.spill.clear();
  return experiment.explore.faulty ? sample_faulty_sets(entry, experiment, verb) : entry.explore(experiment, verb);
}

// The faults of the second search, and the limits of both.
void widen_scope(const VerbResult& second, VerbResult& result) {
  world::Scope scope = experiment::scope_of(second);
  std::erase_if(scope.limits, [](const world::Scope::Item& limit) { return limit.name == "outcome"; });
  const world::Scope first = experiment::scope_of(result);
  for (const world::Scope::Item& fault : first.on)
    if (std::erase_if(scope.off, [&](const auto& item) { return item.name == fault.name; }) > 0)
      scope.on.push_back({fault.name, fault.text + ", in a search of its own"});
  result.details.erase("scope");
  experiment::add_scope({{}, {}, first.limits}, result);
  experiment::add_scope(scope, result);
}

// Returns whether the second search has confirmed every verdict of the first that holds.
bool add_promised_verdicts(VerbResult second, VerbResult& result) {
  const bool has_finding = std::ranges::any_of(second.traces, &experiment::KeptTrace::counterexample);
  bool is_confirmed = true;
  for (PropertyVerdict& verdict : result.verdicts) {
    if (experiment::gravity_of(verdict, experiment::MergedParts::kSamples) != experiment::Gravity::kHolds) continue;
    const auto other = std::ranges::find(second.verdicts, verdict.property, &PropertyVerdict::property);
    const bool holds = other != second.verdicts.end() && other->verdict == Verdict::kHolds;
    verdict.strength = std::min(verdict.strength, holds ? other->strength : Strength::kBounded);
    if (!holds) verdict.note += ", but only without faults";
    is_confirmed = is_confirmed && holds;
  }
  if (!has_finding) return is_confirmed;
  for (PropertyVerdict& verdict : second.verdicts)
    experiment::merge_verdict(std::move(verdict), experiment::MergedParts::kSamples, result);
  for (experiment::KeptTrace& kept : second.traces)
    if (kept.counterexample) result.traces.push_back(std::move(kept));
  result.lines.insert(result.lines.end(), second.lines.begin(), second.lines.end());
  return true;
}

}  // namespace

void try_promised_faults(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb,
                         VerbResult& result) {
  const std::uint64_t faulty = std::min(experiment.t, experiment.attack.faulty.value_or(experiment.t));
  if (faulty == 0 || names_explored_faults(experiment.document) || (verb.ranks != nullptr && verb.ranks->rank() > 0) ||
      std::ranges::any_of(result.traces, &experiment::KeptTrace::counterexample))
    return;
  const Experiment promised = with_promised_faults(experiment, faulty);
  VerbResult second;
  std::string how = "were not tried";
  try {
    if (verb.stop == nullptr || !*verb.stop) second = search_promised(entry, promised, verb);
  } catch (const NotApplicable& refusal) {
    how += fmt::format(" ({})", refusal.expectation());
  }
  if (const auto states = second.metrics.find("states"); states != second.metrics.end()) {
    how = fmt::format("were searched only in part, for {:.0f} states", states->second);
    result.metrics["states_with_faults"] = states->second;
    result.seconds += second.seconds;
    widen_scope(second, result);
  }
  const bool is_cut = std::ranges::count(second.verdicts, Verdict::kUnknown, &PropertyVerdict::verdict) > 0 &&
                      std::ranges::none_of(second.traces, &experiment::KeptTrace::counterexample);
  world::Scope scope;
  scope.limit("promised_faults", !add_promised_verdicts(std::move(second), result) || is_cut,
              fmt::format("the faults of t = {} {} (explore/{}={} asks for a full search)", experiment.t, how,
                          promised.explore.faulty ? "faulty" : "crashes",
                          promised.explore.faulty.value_or(promised.explore.crashes)));
  const auto lies = [](const std::string& strategy) { return strategy != "crash"; };
  if (modules::loaded_module(experiment.protocol).table->facts.tolerates_byzantine &&
      std::ranges::any_of(experiment.attack.strategies, lies)) {
    scope.limit("strategies", true, "faulty servers only crash, since explore cannot keep to attack/strategies");
    for (PropertyVerdict& verdict : result.verdicts) verdict.strength = std::min(verdict.strength, Strength::kBounded);
  }
  experiment::add_scope(scope, result);
}

}  // namespace parley::verbs
