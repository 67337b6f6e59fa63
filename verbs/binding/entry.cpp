// The verbs' engines, instantiated once for the erased protocol. The simulator is in simulator.cpp.
#include "verbs/binding/entry.hpp"

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "net/tcp/signed_types.hpp"
#include "protocols/core/coin_threshold.hpp"
#include "verbs/attack/attack.hpp"
#include "verbs/binding/channel_faults.hpp"
#include "verbs/core/channel_limits.hpp"
#include "verbs/core/partial_enums.hpp"
#include "verbs/core/untestable.hpp"
#include "verbs/explore/explore.hpp"
#include "verbs/replay/before_crashes.hpp"
#include "verbs/replay/replay.hpp"
#include "verbs/simulate/output_tables.hpp"
#include "verbs/verify/concretize.hpp"

namespace parley::verbs {
namespace {

// What the texts of such values begin with: the names of their types. Numbers have none.
std::vector<std::string_view> type_names(const reflect::Type& type) {
  if (type.kind <= reflect::Kind::kEnum) return {};
  if (type.kind != reflect::Kind::kVariant) return {type.name};
  std::vector<std::string_view> names;
  for (const reflect::Type* alternative : type.parts) names.push_back(alternative->name);
  return names;
}

// store::HasSessions, for a module.
bool has_sessions(const modules::ProtocolModule& described) {
  const auto& values = described.table->values;
  return described.check_sessions != nullptr && problems::is_log_output(*values[value_slot::kOutput].type) &&
         std::ranges::count(type_names(*values[value_slot::kTimer].type), names::type_name<consensus::AskDue>()) > 0;
}

void check_coin_with_stake(const Experiment& experiment, const ErasedConfig& config) {
  const auto example = Erased::Message::default_of(config.table());
  if (server_weights(config).empty() || !tcp::may_hold_coin_shares(example.ref())) return;
  if (const CoinScheme scheme = coin_scheme(config); 2 * (scheme.threshold - 1) < scheme.first(config.n)) return;
  modules::instance_detail::refuse(
      experiment,
      ConfigProblem{"t", "must be at most 15/32 of the stake, or faulty servers could withhold the coin", true});
}

void validate_instance(Experiment& experiment) {
  fit_channel_faults(experiment);
  const faults::MixedConfig<Erased> config = modules::mixed_config<Erased>(experiment);
  check_coin_with_stake(experiment, config.honest);
  modules::leave_out_unpromised<Erased>(config, experiment);
  check_precision<Erased>(experiment);
  check_kills(experiment, *config.table().values[value_slot::kOutput].type);
}

// A broken invariant ends a search before the fault reaches an output. As in campaigns, a bounded second search without
// invariants then looks for the harm, unless the experiment names its properties or the search is kept on disk.
VerbResult explore_to_consequence(const Experiment& experiment, const VerbOptions& verb) {
  constexpr std::uint64_t kMostFurtherStates = 3'000'000;
  VerbResult first = explore<Erased>(experiment, verb);
  if (experiment.document.contains("properties") || !verb.checkpoint.empty() || !verb.spill.empty() ||
      verb.ranks != nullptr || std::ranges::count(first.verdicts, Verdict::kViolated, &PropertyVerdict::verdict) == 0)
    return first;
  const ProtocolFacts& facts = modules::loaded_module(experiment.protocol).table->facts;
  Experiment of_outputs = experiment;
  of_outputs.properties.clear();
  std::vector<PropertyVerdict> of_invariants;
  for (const PropertyVerdict& verdict : first.verdicts) {
    const std::optional<std::size_t> index = world::find_property(facts.properties, verdict.property);
    if (index && facts.invariants().contains(*index)) {
      of_invariants.push_back(verdict);
    } else if (verdict.verdict == Verdict::kViolated) {
      return first;
    } else {
      of_outputs.properties.push_back(verdict.property);
    }
  }
  VerbOptions bounded = verb;
  const std::uint64_t given = verb.max_states.value_or(experiment.explore.max_states);
  bounded.max_states = given == 0 ? kMostFurtherStates : std::min(given, kMostFurtherStates);
  VerbResult second = explore<Erased>(of_outputs, bounded);
  if (std::ranges::none_of(second.traces, &experiment::KeptTrace::counterexample)) return first;
  second.seconds += first.seconds;
  second.verdicts.insert(second.verdicts.end(), of_invariants.begin(), of_invariants.end());
  for (experiment::KeptTrace& trace : first.traces)
    if (trace.counterexample) second.traces.push_back(std::move(trace));
  return second;
}

// Only campaigns and scenarios have a healthy phase.
VerbResult with_unchecked_bounds(const Experiment& experiment, VerbResult result) {
  const auto is_bounded = [&](const PropertyInfo& property) {
    return modules::is_wanted(experiment, property.name) &&
           (property.bounds.within || property.bounds.again_within || experiment.attack.bounds.contains(property.name));
  };
  if (std::ranges::none_of(modules::loaded_module(experiment.protocol).table->facts.properties, is_bounded))
    return result;
  world::Scope scope;
  scope.limit("progress_bounds", true, "only attack and test check bounds on progress");
  experiment::add_scope(scope, result);
  return result;
}

// The verdicts are about the small instance, whatever the user has pinned.
VerbResult explore_small_instance(const Experiment& experiment, const VerbOptions& verb) {
  VerbResult result = with_unchecked_bounds(experiment, explore_to_consequence(experiment, verb));
  const nlohmann::json given = experiment.parameters().json();
  for (const auto& [name, value] : experiment.explore.parameters.items())
    if (std::ranges::count(experiment.attack.pin, name) > 0 && given.contains(name) && given[name] != value)
      experiment::add_ignored_setting(
          fmt::format("explore uses {0}={1}, not {2}; set explore/parameters/{0} to change that", name, value.dump(),
                      given[name].dump()),
          result);
  result = with_channel_limits(experiment.explored(), std::move(result));
  return without_untestable({experiment.explored()},
                            require_whole_enums(experiment, AdversaryOf::kExplore, std::move(result)));
}

}  // namespace

ProtocolEntry entry_of(const modules::ProtocolModule& described) {
  const ProtocolFacts& facts = described.table->facts;
  ProtocolEntry entry{};
  entry.name = facts.name;
  entry.family = described.family;
  entry.properties = facts.properties;
  entry.has_timers = facts.has_timers;
  entry.has_durable = facts.has_durable;
  entry.takes_topology = described.takes_topology;
  entry.no_model = described.no_model;
  entry.validate = &validate_instance;
  entry.run_bytes = &run_bytes<Erased>;
  entry.processes = [](const Experiment& experiment) {
    return process_count(modules::honest_config<Erased>(experiment));
  };
  entry.simulate = [](const Experiment& experiment, const VerbOptions& verb) {
    VerbResult result = simulate<Erased>(experiment, verb);
    name_limits_of_trust(experiment, result);
    add_output_tables(experiment, verb, result);
    result = with_channel_limits(experiment, std::move(result));
    return without_untestable({experiment}, with_unchecked_bounds(experiment, std::move(result)));
  };
  entry.explore = &explore_small_instance;
  entry.walk = &walk<Erased>;
  entry.attack = [](const Experiment& experiment, const VerbOptions& verb) {
    VerbResult result = require_whole_enums(experiment, AdversaryOf::kAttack, attack<Erased>(experiment, verb));
    return without_untestable(experiment.attacked(), with_channel_limits(experiment, std::move(result)));
  };
  entry.replay = [](const Experiment& experiment, const world::Trace& trace) {
    VerbResult result = replay<Erased>(experiment, trace);
    judge_before_crashes(experiment, trace, &replay<Erased>, result);
    return without_untestable({experiment}, with_channel_limits(experiment, std::move(result)), trace.faulty);
  };
  entry.complete = &complete<Erased>;
  entry.has_sessions = has_sessions(described);
  if (described.projections != nullptr) {
    entry.project = &project<Erased>;
    entry.concretize = &concretize_run<Erased>;
    entry.model_settings = described.model_settings;
    entry.models = described.models;
  }
  return entry;
}

}  // namespace parley::verbs
