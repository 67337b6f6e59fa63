#include "verbs/explore/faulty_sets.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <numeric>
#include <utility>

#include "experiment/evidence.hpp"
#include "experiment/merge.hpp"
#include "experiment/scope.hpp"
#include "faults/plan_writer.hpp"
#include "modules/instance.hpp"
#include "support/error.hpp"
#include "verbs/explore/choose_search.hpp"
#include "verbs/explore/deep_search.hpp"
#include "verbs/explore/explore_summary.hpp"
#include "verbs/explore/promised_faults.hpp"

namespace parley::verbs {

namespace {

using FaultySet = std::vector<std::uint32_t>;

// Those that the protocol's `fallible` leaves out.
ProcessSet trusted_servers(const Experiment& experiment) {
  if (experiment.is_plain || experiment.is_study) return {};
  const std::vector<ProcessId> fallible = Erased::fallible(modules::honest_config<Erased>(experiment.explored()));
  ProcessSet trusted = ProcessSet::first(fallible.empty() ? 0 : experiment.n);
  for (const ProcessId id : fallible) trusted.erase(id);
  return trusted;
}

// The sets that the budget allows and that no further server fits into, in lexicographic order. If there are more
// than `most`, only one more is listed.
std::vector<FaultySet> faulty_sets(const Experiment& experiment, std::size_t most) {
  std::vector<std::uint64_t> weights(experiment.n, 1);
  if (const Experiment small = experiment.explored(); small.parameters().has("stake"))
    std::ranges::copy(server_weights(modules::honest_config<Erased>(small)), weights.begin());
  const ProcessSet trusted = trusted_servers(experiment);
  std::vector<FaultySet> sets;
  FaultySet set;
  // `omitted` is the least weight that was left out, and `rest` that of the servers from `next` on.
  const auto extend = [&](const auto& self, std::uint32_t next, std::uint64_t budget, std::uint64_t omitted,
                          std::uint64_t rest) -> void {
    for (; next < experiment.n && budget < omitted + rest && sets.size() <= most; ++next) {
      rest -= weights[next];
      if (weights[next] > budget || trusted.contains({next})) continue;
      set.push_back(next);
      self(self, next + 1, budget - weights[next], omitted, rest);
      set.pop_back();
      omitted = std::min(omitted, weights[next]);
    }
    if (budget < omitted && sets.size() <= most) sets.push_back(set);
  };
  extend(extend, 0, *experiment.explore.faulty, 2 * kMaxTotalStake, std::reduce(weights.begin(), weights.end()));
  return sets;
}

// The document says it too, as a trace replays by that. The explorer looks at no strategy.
Experiment with_liars(Experiment experiment, const FaultySet& set) {
  experiment.faults = {};
  for (const std::uint32_t id : set) experiment.faults.byzantine.push_back({ProcessId{id}, {faults::Mute{}}});
  experiment.document["faults"] = faults::write_fault_plan(experiment.faults);
  for (const char* of_simulations : {"churn", "joins"}) experiment.document.erase(of_simulations);  // may name no liar
  if (experiment.document.contains("explore")) experiment.document["explore"].erase("faulty");
  return experiment;
}

// A bound is completed only if it is with every set. A set whose search was not bounded completes none.
void keep_common_bound(VerbResult& one, VerbResult& all) {
  const auto bound = one.metrics.extract("departures");
  if (bound && all.metrics.contains("departures")) {
    all.metrics["departures"] = std::min(all.metrics["departures"], bound.mapped());
  } else {
    all.metrics.erase("departures");
  }
  all.facts.merge(one.facts);
}

void add_search(VerbResult one, VerbResult& all) {
  constexpr std::array<std::string_view, 11> kSummed{"states",
                                                     "transitions",
                                                     "ends",
                                                     "cuts",
                                                     "collision_probability",
                                                     "liveness_states",
                                                     "liveness_cycles",
                                                     "liveness_seconds",
                                                     "out_of_bounds",
                                                     "walks",
                                                     "walk_steps"};
  keep_common_bound(one, all);
  experiment::add_scope(experiment::scope_of(one), all);
  for (PropertyVerdict& next : one.verdicts)
    experiment::merge_verdict(std::move(next), experiment::MergedParts::kSamples, all);
  for (const auto& [name, value] : one.metrics) {
    double& total = all.metrics[name];
    total = std::ranges::count(kSummed, name) > 0 ? total + value : std::max(total, value);
  }
  all.seconds += one.seconds;
  all.metrics["states_per_second"] = all.seconds > 0 ? all.metrics["states"] / all.seconds : 0;
  for (experiment::KeptTrace& trace : one.traces)
    if (std::ranges::count(all.traces, trace.name, &experiment::KeptTrace::name) == 0)
      all.traces.push_back(std::move(trace));
  for (std::string& line : one.lines)
    if (std::ranges::count(all.lines, line) == 0) all.lines.push_back(std::move(line));
}

void leave_undecided(VerbResult& all) {
  all.metrics.erase("departures");
  for (PropertyVerdict& verdict : all.verdicts) {
    if (verdict.verdict == Verdict::kUnknown ||
        experiment::gravity_of(verdict, experiment::MergedParts::kSamples) > experiment::Gravity::kUndecided)
      continue;
    verdict = {verdict.property, Verdict::kUnknown, verdict.seconds, "not all faulty sets were searched"};
  }
}

void note_smaller_sets(const Experiment& experiment, VerbResult& all) {
  if (*experiment.explore.faulty > 1)
    experiment::add_scope({{}, {}, {{"smaller_sets", "no set between the empty one and the largest ones"}}}, all);
}

// A Byzantine process can imitate a correct one only within the alphabet, and its outputs are not checked. So the runs
// without any can break more. They usually have many more states too, so they get only as many as the others had.
void add_search_without_liars(const ProtocolEntry& entry, const Experiment& experiment, VerbOptions verb,
                              VerbResult& all) {
  constexpr std::uint64_t kLeastStates = 100'000;
  const std::uint64_t states = std::max(kLeastStates, static_cast<std::uint64_t>(all.metrics.at("states")));
  verb.max_states = std::min(states, verb.max_states.value_or(states));
  VerbResult one = entry.explore(with_liars(experiment, {}), verb);
  const double seen = one.metrics.at("states");
  one.lines = {fmt::format("Byzantine {{}}: {} states", seen)};
  if (std::ranges::any_of(one.traces, &experiment::KeptTrace::counterexample)) {
    one.details.erase("scope");
    return add_search(std::move(one), all);
  }
  all.lines.push_back(one.lines.front());
  all.seconds += one.seconds;
  world::Scope scope;
  scope.limit("without_byzantine",
              std::ranges::count(experiment::scope_of(one).limits, "outcome", &world::Scope::Item::name) > 0,
              fmt::format("only {} states without Byzantine servers", seen));
  experiment::add_scope(scope, all);
  for (PropertyVerdict& verdict : all.verdicts)
    if (!scope.limits.empty()) verdict.strength = std::min(verdict.strength, Strength::kBounded);
  note_smaller_sets(experiment, all);
}

bool has_search_ended(const VerbOptions& verb, const VerbResult& all) {
  return std::ranges::any_of(all.traces, &experiment::KeptTrace::counterexample) ||
         (verb.stop != nullptr && *verb.stop);
}

// The first `count` of them.
VerbResult search_sets(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb,
                       const std::vector<FaultySet>& sets, std::size_t count) {
  const auto search = [&](const FaultySet& set) {
    VerbResult one = entry.explore(with_liars(experiment, set), verb);
    one.lines.push_back(fmt::format("Byzantine {{{}}}: {} states", fmt::join(set, ", "), one.metrics.at("states")));
    return one;
  };
  VerbResult all = search(sets.front());
  std::size_t searched = 1;
  for (; searched < count && !has_search_ended(verb, all); ++searched) add_search(search(sets[searched]), all);
  if (searched < sets.size()) leave_undecided(all);
  all.metrics["faulty_sets"] = static_cast<double>(searched);
  return all;
}

void note_trusted_servers(const Experiment& experiment, VerbResult& result) {
  const ProcessSet trusted = trusted_servers(experiment);
  if (!trusted.empty()) experiment::add_scope({{}, {}, {{"fallible", to_text(trusted) + " cannot be faulty"}}}, result);
}

VerbResult search_faulty_sets(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb) {
  if (!experiment.explore.faulty) return entry.explore(experiment, verb);
  if (!verb.checkpoint.empty() || !verb.spill.empty() || verb.ranks != nullptr)
    throw InputError(experiment.file.string(), "/explore/faulty",
                     "expected none with --checkpoint, --spill or several ranks; name one set in /faults/byzantine");
  constexpr std::size_t kMostSets = 1000;
  const std::vector<FaultySet> sets = faulty_sets(experiment, kMostSets);
  if (sets.size() > kMostSets)
    throw InputError(experiment.file.string(), "/explore/faulty",
                     fmt::format("expected at most {} sets of this size; name one in /faults/byzantine", kMostSets));
  VerbResult all = search_sets(entry, experiment, verb, sets, sets.size());
  if (!has_search_ended(verb, all) && !sets.front().empty() && !is_bounded_result(all))
    add_search_without_liars(entry, experiment, verb, all);
  experiment::forget_gaps_with_verdicts(all);
  return all;
}

// The sets take turns, so a time limit could end a bounded search before the last set has completed any bound.
VerbResult search_low_bounds_first(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb) {
  constexpr std::uint64_t kFewStates = 100'000;
  VerbOptions quick = verb;
  quick.max_states = kFewStates;
  VerbResult first = search_faulty_sets(entry, experiment, quick);
  if (std::ranges::any_of(first.traces, &experiment::KeptTrace::counterexample)) return first;
  VerbResult all = search_faulty_sets(entry, experiment, verb);
  all.seconds += first.seconds;
  if (const auto bound = first.metrics.extract("departures"))
    all.metrics["departures"] = std::max(all.metrics["departures"], bound.mapped());
  return all;
}

}  // namespace

VerbResult sample_faulty_sets(const ProtocolEntry& entry, const Experiment& experiment, VerbOptions verb) {
  constexpr std::size_t kMostSets = 25;
  const std::vector<FaultySet> sets = faulty_sets(experiment, kMostSets);
  const std::size_t count = std::min(sets.size(), kMostSets);
  verb.max_states = std::max<std::uint64_t>(1, *verb.max_states / count);
  VerbResult all = search_sets(entry, experiment, verb, sets, count);
  note_smaller_sets(experiment, all);
  set_aside_unchecked(experiment, all);
  return all;
}

VerbResult explore_faulty_sets(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb) {
  const bool is_open_ended =
      verb.engine == "bounded" && experiment.explore.faulty && !verb.max_states && experiment.explore.max_states == 0;
  VerbResult result = (is_open_ended ? search_low_bounds_first : search_faulty_sets)(entry, experiment, verb);
  set_aside_unchecked(experiment, result);
  if (is_bounded_result(result)) note_completed_bound(result);
  add_deep_search(entry, experiment, verb, result);
  try_promised_faults(entry, experiment, verb, result);
  if (experiment.explore.faulty > 0U || experiment.explore.crashes > 0 || result.metrics.contains("states_with_faults"))
    note_trusted_servers(experiment, result);
  return result;
}

}  // namespace parley::verbs
