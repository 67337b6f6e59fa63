#include "verbs/verify/handlers/prove_handlers.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/derive/last_rules.hpp"
#include "checker/derive/quorum_search.hpp"
#include "checker/derive/witness.hpp"
#include "experiment/scope.hpp"
#include "models/readers/ta_reader.hpp"
#include "support/error.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/verify/handlers/real_runs.hpp"

namespace parley::verbs {
namespace {

// Enough for what the automaton finds and a scenario misses, such as a vote that counts twice.
constexpr std::uint64_t kRunsAfterCounterexample = 150;
// Enough to execute most lines, and to send integers that the proof does not cover.
constexpr std::uint64_t kRunsAfterProof = 40;
// Two builds of C++ may count differently, which the quorums of t = 1 often hide. These take a tenth of a second.
constexpr std::uint64_t kCompiledRunsAfterProof = 200;
// Other counterexamples are a convenience, and mostly take milliseconds.
constexpr double kSecondsForAnother = 5;
// Ties and a process's own vote make small instances special, so that their counterexamples may be false ones.
constexpr int kSizesToTry = 3;
// A search of one size finds other runs than the solver does. These take a second or two.
constexpr std::uint64_t kStatesAfterSuspicion = 300'000;
// Invariants for so many locations take about a second. A larger process is condensed.
constexpr std::size_t kFewLocations = 300;
// If that leaves a property open, invariants are tried again for up to so many. The solver rarely finishes on more.
constexpr std::size_t kMostLocations = 1500;
// Invariants seldom rule out more than half of the states.
constexpr std::size_t kMostNodesForInvariants = 2 * kMostLocations;

world::Scope scope_of_proof(const derive::Derivation& made, const Experiment& experiment) {
  const derive::Vocabulary& words = made.vocabulary;
  world::Scope scope;
  scope.fault("byzantine", words.is_byzantine, "up to t servers Byzantine", "Byzantine servers");
  scope.fault("stops", true, words.is_byzantine ? "crashes for good" : "up to t crashes for good", "");
  scope.fault("delays", true, "unbounded delays", "");
  scope.fault("reordering", true, "reordering", "");
  if (!words.timers.empty()) scope.fault("early_timers", true, "timers at any time", "");
  for (const char* name : {"restarts", "loss", "duplication"}) scope.fault(name, false, "", name);
  scope.fault("adaptive_corruption", false, "", "adaptive corruption");
  const std::int64_t factor = std::max<std::int64_t>(words.resilience, 1);
  const derive::Who last = words.names.empty() ? 0 : std::ranges::max(words.names);
  scope.limit("sizes", true,
              fmt::format("the handlers, for every t >= 1 and n > {}t{}", factor > 1 ? std::to_string(factor) : "",
                          last > factor ? fmt::format(" with n > {}", last) : ""));
  scope.limit("values", !words.values.empty(),
              fmt::format("the integers {} in messages", fmt::join(words.values, ", ")));
  const nlohmann::json parameters = experiment.document.value("parameters", nlohmann::json::object());
  scope.limit("parameters", true,
              parameters.empty() ? "the default parameters" : "the parameters " + parameters.dump());
  scope.limit("within_bounds", made.process.leaves_bounds, "a process takes no step once within_bounds is false");
  scope.limit("left_out", !words.left_out.empty(), fmt::format("not checked: {}", fmt::join(words.left_out, ", ")));
  return scope;
}

// It names what narrows the proof most; the scope has the rest.
std::string note_of_proof(const derive::Derivation& made) {
  const std::vector<std::int64_t>& values = made.vocabulary.values;
  return fmt::format("proved for every n and t >= 1{}{}{}{}",
                     values.empty() ? "" : fmt::format(", with the integers {}", fmt::join(values, ", ")),
                     made.process.leaves_bounds ? ", within_bounds" : "",
                     made.vocabulary.may_need_more_values ? "; a flaw that needs more integers may be missed" : "",
                     made.vocabulary.has_untried_entries
                         ? "; a flaw in how a table or a mask treats other integers may be missed"
                         : "");
}

// The properties that the command or the experiment names, or else all that speak of every run.
std::vector<std::string> wanted_properties(const Experiment& experiment, const VerifyOptions& options) {
  std::vector<std::string> names;
  for (const PropertyInfo& property : find_protocol(experiment).properties)
    if (property.kind != PropertyKind::kSometimes && property.name != derive::kAllFollowed)
      names.emplace_back(property.name);
  for (const std::string& name : options.specs)
    if (std::ranges::count(names, name) == 0)
      throw InputError("--spec", "", fmt::format("expected one of {}, found {}", fmt::join(names, ", "), name));
  const std::vector<std::string>& asked = options.specs.empty() ? experiment.properties : options.specs;
  if (!asked.empty())
    std::erase_if(names, [&](const std::string& name) { return std::ranges::count(asked, name) == 0; });
  if (names.empty())
    throw InputError(experiment.file.string(), "", "expected a property to prove, such as an @always method");
  return names;
}

// Counterexamples of an automaton with invariants.
class SolverRuns {
 public:
  SolverRuns(const derive::Derivation& made, const VerifyOptions& options) : made_(made), options_(options) {}

  const ThresholdAutomaton& automaton() const { return automaton_; }

  // Once no run is known to take them, they only slow the solver down.
  void drop_rules_to_stuck() {
    automaton_.rules.clear();
    for (std::uint32_t index = 0; index < whole_.rules.size(); ++index) {
      if (made_.process.locations[made_.rules.rules[index].to].stage == derive::Location::Stage::kStuck) continue;
      automaton_.rules.push_back(whole_.rules[index]);
      kept_rules_.push_back(index);
    }
  }

  // Returns the one with the fewest processes. If `is_real` refuses that, it is offered a few larger ones.
  derive::ModelRun offer(const SpecResult& violated, FunctionRef<bool(const derive::ModelRun&)> is_real) const {
    Counterexample least = *violated.counterexample;
    while (auto smaller = another(violated.spec, Relation::kLess, least)) least = *std::move(smaller);
    std::optional<Counterexample> next = least;
    for (int tries = 1; next && !is_real(run_of(*next)) && tries < kSizesToTry; ++tries)
      next = another(violated.spec, Relation::kGreater, *next);
    return run_of(least);
  }

 private:
  derive::ModelRun run_of(Counterexample found) const {
    if (!kept_rules_.empty())
      for (auto* steps : {&found.steps, &found.loop})
        for (AcceleratedStep& step : *steps) step.rule = kept_rules_.at(step.rule);
    return model_run(made_, whole_, found);
  }

  std::optional<Counterexample> another(const std::string& property, Relation relation,
                                        const Counterexample& than) const {
    if (options_.is_over()) return std::nullopt;
    ThresholdAutomaton narrowed = automaton_;
    const auto position = std::ranges::find(narrowed.parameters, "n") - narrowed.parameters.begin();
    const LinearExpr processes = symbol_expr({SymbolKind::kParameter, static_cast<std::uint32_t>(position)});
    narrowed.assumptions.push_back(
        compare(processes, relation, constant_expr(derive::parameter_in(automaton_, than, "n"))));
    narrowed.source.assumptions.clear();
    VerifyOptions brief = options_;
    brief.specs = {property};
    brief.timeout_seconds = std::min(brief.timeout_seconds, kSecondsForAnother);
    try {
      return verify(narrowed, brief).front().counterexample;
    } catch (const InputError&) {  // the assumptions allow no such n
      return std::nullopt;
    }
  }

  const derive::Derivation& made_;
  const VerifyOptions& options_;
  const ThresholdAutomaton whole_ = read_ta(made_.text, "the derived automaton");
  ThresholdAutomaton automaton_ = whole_;
  std::vector<std::uint32_t> kept_rules_;  // their positions in whole_, if some were dropped
};

class HandlerProver {
 public:
  HandlerProver(derive::Handlers& handlers, const Experiment& experiment, const VerifyOptions& options,
                const VerbOptions& verb, HandlerProof& proof)
      : steps_(handlers),
        experiment_(experiment),
        options_(options),
        proof_(proof),
        runs_(steps_, experiment, options, verb) {}

  void run() {
    try {
      derive_and_check();
    } catch (const derive::NotDerivable& obstacle) {
      if (proof_.derivation) return try_proofs_on_code();
      for (PropertyVerdict& verdict : result_.verdicts)
        verdict =
            experiment::unknown_verdict(verdict.property, experiment::VerdictReason::kNotChecked, obstacle.what());
      return experiment::add_scope({{}, {}, {{"engine", "no automaton could be derived from the handlers"}}}, result_);
    }
    try_proofs_on_code();
  }

 private:
  Limits limits() const { return Limits{options_.end, options_.stop}.within(options_.timeout_seconds); }

  void derive_and_check() {
    if (options_.engine == kByQuorums) return check(derive::derive_condensed(steps_, std::nullopt, limits()));
    try {
      return check(derive::derive_automaton(steps_, kFewLocations, limits()));
    } catch (const derive::TooManyLocations&) {
    }
    try {
      check(derive::derive_condensed(steps_, std::nullopt, limits()));
      const bool is_open = std::ranges::count(result_.verdicts, Verdict::kUnknown, &PropertyVerdict::verdict) > 0;
      if (!is_open || proof_.derivation->histories->graph.nodes.size() > kMostNodesForInvariants) return;
    } catch (const derive::TooManyLocations&) {  // it may be the invariants that bound a field
    }
    check(derive::derive_automaton(steps_, kMostLocations, limits()));
  }

  // Those properties that are still unknown.
  void check(derive::Derivation derived) {
    const derive::Derivation& made = proof_.derivation.emplace(std::move(derived));
    obstacle_.clear();
    std::vector<std::string> specs;
    if (made.violations.contains(std::string(derive::kAllFollowed))) specs.emplace_back(derive::kAllFollowed);
    for (PropertyVerdict& verdict : result_.verdicts) {
      if (verdict.verdict != Verdict::kUnknown) continue;
      const bool is_of_monitor =
          std::ranges::count(made.vocabulary.properties, verdict.property, &derive::PropertyOfMonitor::name) > 0;
      if (const auto gap = made.gaps.find(verdict.property); gap != made.gaps.end() || !is_of_monitor) {
        verdict.reason = experiment::VerdictReason::kNotChecked;
        verdict.note = is_of_monitor ? gap->second : "an invariant of states is not proved; state it in the monitor";
      } else {
        specs.push_back(verdict.property);
      }
    }
    if (made.histories) {
      for (const std::string& spec : specs) check_condensed(spec);
    } else if (!specs.empty()) {
      check_with_invariants(specs);
    }
    for (const Size& size : std::exchange(suspect_sizes_, {})) search(size);
    result_.metrics["locations"] = static_cast<double>(made.rules.reachable.size());
    result_.metrics["rules"] = static_cast<double>(made.rules.rules.size());
    result_.metrics.erase("local_states");
    if (made.histories) result_.metrics["local_states"] = static_cast<double>(made.histories->graph.nodes.size());
    experiment::add_scope(scope_of_proof(made, experiment_), result_);
  }

  bool is_real(const std::string& spec, const derive::ModelRun& run) {
    std::optional<VerbResult> finding = runs_.play(spec, run);
    if (!finding) return false;
    const std::string& violated = finding->traces.front().trace.violation;
    const bool is_wanted = std::ranges::count(result_.verdicts, violated, &PropertyVerdict::property) > 0;
    if (!is_wanted && violated != derive::kAllFollowed) return false;
    convict(*std::move(finding), result_);
    return true;
  }

  void check_with_invariants(std::vector<std::string> specs) {
    SolverRuns solver(*proof_.derivation, options_);
    if (specs.front() == derive::kAllFollowed) {
      ask(solver, {specs.front()});
      specs.erase(specs.begin());
      if (obstacle_.empty()) solver.drop_rules_to_stuck();
    }
    if (!specs.empty()) ask(solver, specs);
  }

  void ask(const SolverRuns& solver, const std::vector<std::string>& specs) {
    VerifyOptions asked = options_;
    asked.specs = specs;
    for (const SpecResult& spec : verify(solver.automaton(), asked)) {
      std::optional<derive::ModelRun> suspect;
      if (spec.counterexample)
        suspect = solver.offer(spec, [&](const derive::ModelRun& run) { return is_real(spec.spec, run); });
      judge(spec, suspect);
    }
  }

  void check_condensed(const std::string& spec) {
    const auto begin = std::chrono::steady_clock::now();
    const std::size_t findings = result_.traces.size();
    const derive::SafetyAnswer answer =
        prove_by_last_rules(*proof_.derivation, proof_.derivation->violations.at(spec), limits(),
                            [&](const derive::ModelRun& run) { return is_real(spec, run); });
    if (answer.suspect && !answer.holds && result_.traces.size() == findings &&
        size_of(*answer.suspect).n <= kLargestRun)
      search_by_quorums(*proof_.derivation, answer.suspect->parameters, {spec}, kStatesAfterSuspicion, limits(),
                        [&](const std::string&, const derive::ModelRun& run) { return is_real(spec, run); });
    const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    judge({spec, answer.holds ? Verdict::kHolds : Verdict::kUnknown, seconds, "the solver has not answered in time", 0,
           std::nullopt, std::string(kByQuorums)},
          answer.suspect);
  }

  void judge(const SpecResult& spec, const std::optional<derive::ModelRun>& suspect) {
    const derive::Derivation& made = *proof_.derivation;
    const bool is_about_following = spec.spec == derive::kAllFollowed;
    if (is_about_following && spec.verdict != Verdict::kHolds) obstacle_ = obstacle_in(made, suspect);
    std::string doubt = spec.reason;
    if (suspect && spec.verdict != Verdict::kHolds) {
      const Size size = size_of(*suspect);
      if (!is_about_following || !is_violated(result_, spec.spec)) suspect_sizes_.insert(size);
      doubt =
          fmt::format("the automaton {} at n = {}, t = {}, {}", made.histories ? "may fail" : "fails", size.n, size.t,
                      size.n > kLargestRun || runs_.accepts(size)
                          ? "but no such run of the code was found; try attack or explore from that size on"
                          : "a size that the protocol refuses; try attack or explore at larger ones");
    }
    if (is_about_following) return;
    PropertyVerdict& verdict = verdict_on(spec.spec, result_);
    verdict.seconds = spec.seconds;
    if (verdict.verdict == Verdict::kViolated) return;
    verdict.reason = experiment::VerdictReason::kNone;
    if (spec.verdict == Verdict::kHolds && obstacle_.empty()) {
      verdict.verdict = Verdict::kHolds;
      verdict.strength = Strength::kProved;
      verdict.engine = spec.engine;
      verdict.note = note_of_proof(made);
    } else {
      verdict.note = obstacle_.empty() ? doubt : obstacle_;
      if (suspect || !obstacle_.empty()) open_.insert(spec.spec);
    }
  }

  void search(const Size& size) {
    for (;;) {
      std::erase_if(open_,
                    [&](const std::string& one) { return verdict_on(one, result_).verdict != Verdict::kUnknown; });
      if (open_.empty() || is_violated(result_, derive::kAllFollowed)) return;
      std::optional<VerbResult> finding = runs_.attack(size, {open_.begin(), open_.end()}, kRunsAfterCounterexample);
      if (!finding || !convict(*std::move(finding), result_)) return;
    }
  }

  Size least_size(std::int64_t t) const {
    const derive::Vocabulary& words = proof_.derivation->vocabulary;
    Size least{std::max<std::int64_t>(words.resilience, 1) * t + 1, t};
    for (const derive::Who name : words.names) least.n = std::max<std::int64_t>(least.n, name + 1);
    return least;
  }

  // A symbolic value may allow what Python refuses, and a run may leave the scope. No proof stands beside such a run.
  void try_proofs_on_code() {
    std::vector<std::string> proved;
    for (const PropertyVerdict& verdict : result_.verdicts)
      if (verdict.verdict == Verdict::kHolds) proved.push_back(verdict.property);
    if (proved.empty()) return;
    std::optional<VerbResult> finding = runs_.attack(least_size(1), proved, kRunsAfterProof);
    if (!finding && hosted_protocol() == nullptr)
      finding = runs_.attack(least_size(2), proved, kCompiledRunsAfterProof);
    if (finding) {
      const std::string violated = finding->traces.front().trace.violation;
      if (convict(*std::move(finding), result_)) verdict_on(violated, result_).note += ", which the automaton lacks";
      return withdraw_proofs(fmt::format("the code violates {} in a run that the automaton lacks", violated));
    }
    try {
      steps_.handlers().test_contract();
    } catch (const derive::NotDerivable& breach) {
      withdraw_proofs(breach.what());
    }
  }

  void withdraw_proofs(const std::string& why) {
    for (PropertyVerdict& verdict : result_.verdicts)
      if (verdict.verdict == Verdict::kHolds)
        verdict = experiment::unknown_verdict(verdict.property, experiment::VerdictReason::kNotChecked, why);
  }

  derive::Steps steps_;
  const Experiment& experiment_;
  const VerifyOptions& options_;
  HandlerProof& proof_;
  VerbResult& result_ = proof_.result;
  RealRuns runs_;
  std::string obstacle_;        // why a proof of the automaton is none of the code
  std::set<std::string> open_;  // properties that a campaign may yet refute
  std::set<Size> suspect_sizes_;
};

}  // namespace

HandlerProof prove_handlers(derive::Handlers& handlers, const Experiment& experiment, const VerifyOptions& options,
                            const VerbOptions& verb) {
  const auto begin = std::chrono::steady_clock::now();
  HandlerProof proof;
  proof.result.verb = "verify";
  for (const std::string& name : wanted_properties(experiment, options)) proof.result.verdicts.push_back({name});
  HandlerProver(handlers, experiment, options, verb, proof).run();
  proof.result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  return proof;
}

}  // namespace parley::verbs
