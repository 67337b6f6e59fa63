#include "verbs/verify/handlers/explore_quorums.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/derive/quorum_search.hpp"
#include "checker/explore/options.hpp"
#include "experiment/evidence.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/scope.hpp"
#include "verbs/verify/handlers/real_runs.hpp"

namespace parley::verbs {
namespace {

// For the derivation, as in `verify`.
constexpr double kSecondsToDerive = 60;
// Of one search, unless the user sets a limit. They take about a gigabyte.
constexpr std::uint64_t kMostConfigurations = 20'000'000;
// The runs with fewer faulty servers get as many states as the others had, or these, which take a few seconds.
constexpr std::uint64_t kLeastForFewerFaults = 1'000'000;
// Enough to execute most lines, and so to raise what symbolic values do not.
constexpr std::uint64_t kRunsAfterSearch = 40;

class QuorumExplorer {
 public:
  QuorumExplorer(derive::Handlers& handlers, const Experiment& experiment, const VerbOptions& verb, VerbResult& result)
      : steps_(handlers), experiment_(experiment), verb_(verb), relay_(*verb.stop), result_(result) {
    options_.stop = relay_.token();
    options_.timeout_seconds = std::max(verb.timeout_seconds, kSecondsToDerive);
    brief_.seed = verb.seed;
    brief_.quiet = true;
    brief_.stop = verb.stop;
    for (const PropertyInfo& property : find_protocol(experiment).properties)
      if (property.name != derive::kAllFollowed &&
          (experiment.properties.empty() || std::ranges::count(experiment.properties, property.name) > 0))
        result.verdicts.push_back(
            experiment::unknown_verdict(std::string(property.name), experiment::VerdictReason::kNotChecked,
                                        "a search by quorums checks only the monitor's @always properties"));
  }

  // Throws NotDerivable.
  void run() {
    const std::uint32_t firings = experiment_.explore.timer_firings;
    made_ =
        derive_condensed(steps_, firings == explore::ExploreOptions::kUnlimited ? std::nullopt : std::optional(firings),
                         limits().within(options_.timeout_seconds));
    for (PropertyVerdict& verdict : result_.verdicts)
      if (made_.violations.contains(verdict.property)) wanted_.push_back(verdict.property);
    std::vector<std::string> specs = wanted_;
    if (made_.violations.contains(std::string(derive::kAllFollowed)))
      specs.emplace(specs.begin(), derive::kAllFollowed);
    const bool is_named = !experiment_.explore.faulty && !experiment_.faults.byzantine.empty();
    if (!words().is_byzantine && (is_named || experiment_.explore.faulty > 0U))
      throw derive::NotDerivable("the protocol tolerates only crashes, so its automaton has no Byzantine servers");
    faulty_ = static_cast<std::int64_t>(is_named ? experiment_.faults.byzantine.size()
                                                 : experiment_.explore.faulty.value_or(experiment_.t));
    const std::vector<derive::Sum> instances = instances_with(faulty_, is_named);
    if (instances.empty())
      throw derive::NotDerivable(
          "the automaton covers only t >= 1, n > resilience * t, and at most t faulty servers that are not trusted");
    result_.metrics["local_states"] = static_cast<double>(made_.histories->graph.nodes.size());
    result_.metrics["locations"] = static_cast<double>(made_.rules.reachable.size());
    std::uint64_t most = verb_.max_states.value_or(experiment_.explore.max_states > 0 ? experiment_.explore.max_states
                                                                                      : kMostConfigurations);
    const bool is_exhausted = search(instances, specs, most);
    most = std::min(most, std::max(kLeastForFewerFaults, static_cast<std::uint64_t>(result_.metrics["states"])));
    bool covers_fewer = true;
    for (std::int64_t fewer = faulty_; is_exhausted && covers_fewer && !is_named && fewer-- > 0;)
      covers_fewer = search(instances_with(fewer, false), specs, most);
    if (is_exhausted && doubt_.empty() && result_.traces.empty()) try_on_code();
    experiment::add_scope(scope(is_exhausted, covers_fewer, is_named), result_);
    judge(is_exhausted, covers_fewer);
  }

 private:
  const derive::Vocabulary& words() const { return made_.vocabulary; }
  Limits limits() const { return {options_.end, options_.stop}; }
  Size size() const { return {experiment_.n, static_cast<std::int64_t>(experiment_.t)}; }

  // Anonymous processes are alike, so it matters only which named ones are faulty.
  std::vector<derive::Sum> instances_with(std::int64_t faulty, bool is_named) const {
    std::vector<std::set<derive::Who>> sets{{}};
    for (const derive::Who name : words().names) {
      if (!is_named) {
        for (std::set<derive::Who> set : std::vector(sets))
          if (std::ssize(set) < faulty && set.insert(name).second) sets.push_back(std::move(set));
      } else if (std::ranges::any_of(experiment_.faults.byzantine,
                                     [&](const auto& one) { return std::cmp_equal(one.process.value, name); })) {
        sets.front().insert(name);
      }
    }
    std::ranges::stable_partition(sets, [](const auto& set) { return !set.empty(); });
    std::vector<derive::Sum> instances;
    for (const std::set<derive::Who>& set : sets)
      if (auto parameters = parameters_of_instance(made_, size().n, size().t, faulty, set))
        instances.push_back(*std::move(parameters));
    return instances;
  }

  std::string faulty_text(const derive::Sum& instance) const {
    std::vector<std::string> parts;
    for (const derive::Who name : words().names)
      if (instance.at(derive::faulty_flag(name)) > 0) parts.push_back(std::to_string(name));
    if (const std::int64_t others = instance.at(derive::kFaulty) - std::ssize(parts); others > 0)
      parts.push_back(fmt::format("any {}{}", others, words().names.empty() ? "" : " that the code does not name"));
    return fmt::format("{} {{{}}}", words().is_byzantine ? "Byzantine" : "may crash", fmt::join(parts, ", "));
  }

  // Whether all were exhausted.
  bool search(const std::vector<derive::Sum>& instances, const std::vector<std::string>& specs, std::uint64_t most) {
    const auto is_real = [&](const std::string& spec, const derive::ModelRun& run) {
      std::optional<VerbResult> finding = runs_.play(spec, run);
      const bool is_wanted = finding && std::ranges::count(specs, finding->traces.front().trace.violation) > 0;
      return is_wanted && convict(*std::move(finding), result_);
    };
    bool is_exhausted = true;
    for (const derive::Sum& instance : instances) {
      const derive::QuorumSearch found = search_by_quorums(made_, instance, specs, most, limits(), is_real);
      result_.metrics["states"] += static_cast<double>(found.states);
      result_.metrics["transitions"] += static_cast<double>(found.transitions);
      result_.lines.push_back(fmt::format("{}: {} states", faulty_text(instance), found.states));
      has_outputs_ = has_outputs_ || found.has_outputs;
      is_exhausted = is_exhausted && found.is_exhausted;
      if (found.suspect && found.suspect->first == derive::kAllFollowed) {
        doubt_ = obstacle_in(made_, found.suspect->second);
      } else if (found.suspect) {
        doubt_ = fmt::format("the automaton violates {}, but no such run of the code was found", found.suspect->first);
      }
      if (!result_.traces.empty()) return false;
    }
    return is_exhausted;
  }

  // The runs keep to no budget, so only a failing handler counts.
  void try_on_code() {
    if (wanted_.empty()) return;
    const std::optional<VerbResult> finding = runs_.attack(size(), wanted_, kRunsAfterSearch);
    if (finding && finding->traces.front().trace.violation == derive::kAllFollowed)
      doubt_ = "a handler fails in a run that the automaton lacks; attack shows it";
  }

  void judge(bool is_exhausted, bool covers_fewer) {
    for (const PropertyInfo& property : find_protocol(experiment_).properties) {
      if (std::ranges::count(wanted_, property.name) == 0 || is_violated(result_, property.name)) continue;
      PropertyVerdict& verdict = verdict_on(std::string(property.name), result_);
      if (!result_.traces.empty() || (doubt_.empty() && !is_exhausted)) {
        verdict = experiment::unknown_verdict(verdict.property, experiment::VerdictReason::kCutShort,
                                              "the search ended before all states were visited");
      } else if (!doubt_.empty()) {
        verdict = {verdict.property, Verdict::kUnknown, 0, doubt_};
      } else {
        verdict = {verdict.property, Verdict::kHolds, 0, "exhausted, with a quorum as one step"};
        verdict.strength = covers_fewer && !made_.process.leaves_bounds ? Strength::kExhaustive : Strength::kBounded;
        experiment::require_evidence(property, has_outputs_, verdict);
      }
    }
    for (PropertyVerdict& verdict : result_.verdicts)
      if (made_.gaps.contains(verdict.property) && verdict.verdict == Verdict::kUnknown)
        verdict.note = made_.gaps.at(verdict.property);
  }

  world::Scope scope(bool is_exhausted, bool covers_fewer, bool is_named) const {
    world::Scope scope;
    const bool has_byzantine = words().is_byzantine && faulty_ > 0;
    scope.fault("byzantine", has_byzantine, fmt::format("{} of {} processes Byzantine", faulty_, experiment_.n),
                "Byzantine servers");
    scope.fault("stops", !words().is_byzantine && faulty_ > 0, fmt::format("up to {} crashes for good", faulty_),
                "crashes");
    scope.fault("delays", true, "unbounded delays", "");
    scope.fault("reordering", true, "reordering", "");
    if (!words().timers.empty() && experiment_.explore.timer_firings > 0)
      scope.fault("early_timers", true, "timers at any time", "");
    scope.fault("late_starts", true, "late starts", "");
    for (const char* name : {"restarts", "loss", "duplication"}) scope.fault(name, false, "", name);
    scope.limit("quorum_steps", true,
                "the states are those of an automaton that is derived from the handlers; it forgets who is in a tally, "
                "and allows every run of the code");
    scope.limit("outcome", !is_exhausted && result_.traces.empty() && doubt_.empty(), "stopped at a limit");
    scope.limit("timer_firings", made_.histories->graph.blocks_timers,
                fmt::format("explore/timer_firings={} kept timers from firing", experiment_.explore.timer_firings));
    scope.limit("alphabet", !words().values.empty(),
                fmt::format("the integers {} in messages", fmt::join(words().values, ", ")));
    scope.limit("within_bounds", made_.process.leaves_bounds, "within_bounds stopped processes");
    scope.limit("fallible", is_named, "only the named servers are Byzantine (explore/faulty tries every set)");
    scope.limit("without_byzantine", !covers_fewer, "not all states with fewer faulty servers");
    return scope;
  }

  derive::Steps steps_;
  const Experiment& experiment_;
  const VerbOptions& verb_;
  experiment::StopRelay relay_;
  VerbResult& result_;
  VerifyOptions options_;
  VerbOptions brief_;
  RealRuns runs_{steps_, experiment_, options_, brief_};
  derive::Derivation made_;
  std::vector<std::string> wanted_;
  std::int64_t faulty_ = 0;
  bool has_outputs_ = false;
  std::string doubt_;
};

}  // namespace

VerbResult explore_quorums(derive::Handlers& handlers, const Experiment& experiment, const VerbOptions& verb) {
  const auto begin = std::chrono::steady_clock::now();
  VerbResult result;
  result.verb = "explore";
  try {
    QuorumExplorer(handlers, experiment, verb, result).run();
  } catch (const derive::NotDerivable& obstacle) {
    for (PropertyVerdict& verdict : result.verdicts) verdict.note = obstacle.what();
    experiment::add_scope({{}, {}, {{"engine", "no automaton of the handlers covers this instance"}}}, result);
  }
  result.facts["search"] = "quorums";
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  for (PropertyVerdict& verdict : result.verdicts) verdict.seconds = result.seconds;
  return result;
}

}  // namespace parley::verbs
