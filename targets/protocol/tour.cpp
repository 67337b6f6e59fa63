// `tour`: the main job. All verbs that apply to one experiment.
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fmt/format.h>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "deploy/cluster/run_cluster.hpp"
#include "experiment/evidence.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/scope.hpp"
#include "models/readers/ta_reader.hpp"
#include "support/error.hpp"
#include "targets/core/stop_guard.hpp"
#include "targets/protocol/verbs.hpp"
#include "targets/studies/run_study.hpp"
#include "verbs/attack/findings.hpp"
#include "verbs/command/experiment_of_command.hpp"
#include "verbs/command/settle.hpp"
#include "verbs/conform/conform_trace.hpp"
#include "verbs/conform/first_order/plugin.hpp"
#include "verbs/explore/tour_search.hpp"
#include "verbs/verify/model_file.hpp"
#include "verbs/verify/verify_models.hpp"

namespace parley::targets {

namespace {

class Tour {
 public:
  explicit Tour(const VerbCall& call)
      : command_(call.command),
        listener_(call.listener),
        experiment_(verbs::experiment_of(command_)),
        options_(verbs::verb_options(command_, experiment_, call.stop)) {
    experiment::find_models(experiment_);
  }

  VerbOutcome run() {
    experiment_.is_study ? run_answers() : run_verbs(verbs::find_protocol(experiment_));
    VerbResult whole = result_of("tour");
    for (const VerbResult& result : results_) add(result, whole);
    whole.strength = strength_of_code();
    for (const VerbResult& result : results_)
      if (whole.strength == Strength::kSampled) experiment::merge_shallow_pass(result, whole);
    if (options_.stop->load() && experiment::exit_status(whole) == experiment::kExitHolds)
      whole.verdicts.push_back(
          experiment::unknown_verdict("all", experiment::VerdictReason::kCutShort, "the tour was stopped"));
    return {.result = std::move(whole),
            .page = VerbOutcome::Page::kTour,
            .points = {{{}, {}, experiment_, {}}},
            .steps = std::move(results_),
            .failure = unstored_};
  }

 private:
  void run_answers() {
    const modules::StudyEntry& entry = modules::find_study(experiment_);
    entry.validate(experiment_);
    for (const StudyVerb verb : {StudyVerb::kExplore, StudyVerb::kSimulate, StudyVerb::kAttack}) {
      if (answer_of(entry, verb) == nullptr) {
        leave_out(to_string(verb), "the study has no answer for it");
      } else {
        take(to_string(verb), [&] { return run_study(experiment_, verb, options_); });
      }
    }
  }

  void run_verbs(const ProtocolEntry& entry) {
    entry.validate(experiment_);
    verbs::refuse_missing_links(entry, experiment_);
    const bool has_model = !experiment_.verify.models.empty();
    proof_ = verbs::proof_of(entry.name, command_.source);
    has_model || proof_ ? take("verify", [this] { return verify(); }) : leave_out("verify", "no model under /verify");
    take("explore", [&] { return verbs::explore_for_tour(entry, experiment_, options_); });
    take("simulate", [&] { return entry.simulate(experiment_, options_); });
    const std::size_t simulated = results_.size() - 1;
    take("attack", [&] { return attack(entry); });
    take("up", [&] {
      return deploy::run_cluster(experiment_, entry, options_, command_.out / "up", 0, {}, listener_.watch_cluster());
    });
    const bool mapped =
        (has_model && entry.project != nullptr) || (proof_ && verbs::refinement_of(entry.name) != nullptr);
    mapped ? conform_all(entry, results_[simulated], results_.back())
           : leave_out("conform", has_model || proof_ ? "no map to a model" : "no model under /verify");
  }

  VerbResult result_of(std::string_view verb) const {
    return verbs::empty_result(verb, experiment_.file, options_.seed);
  }

  void take(std::string_view verb, const std::function<VerbResult()>& run) {
    VerbResult result = result_of(verb);
    const auto give_up = [&](const std::string& why) { result.verdicts.push_back({"all", Verdict::kUnknown, 0, why}); };
    if (options_.stop->load()) {
      give_up("not started: the tour was stopped");
      return keep(std::move(result));
    }
    listener_.make_room(experiment_, verb);
    try {
      result = run();
    } catch (const NotApplicable& refusal) {
      give_up(fmt::format("not applicable: {}", refusal.what()));
    } catch (const EnvironmentError& error) {  // the other verbs may do without what is missing
      give_up(error.what());
    }
    keep(std::move(result));
  }

  // A verb that has nothing to say about this experiment: neither for nor against it.
  void leave_out(std::string_view verb, std::string_view reason) {
    VerbResult result = result_of(verb);
    result.facts["not_applicable"] = reason;
    keep(std::move(result));
  }

  void keep(VerbResult result) {
    // The simulation has used them, and the scope of `up` says that its links add no delay or loss.
    if (result.verb == "up") experiment::forget_ignored_settings("/network/", result);
    result = verbs::with_scenarios(std::move(result));
    result.file = experiment_.file.string();
    Command of_part = command_;
    of_part.required.reset();
    verbs::settle_result(of_part, result);
    try {
      listener_.keep_step(result);
    } catch (const EnvironmentError& error) {  // what was found is told all the same
      unstored_ = error.what();
    }
    results_.push_back(std::move(result));
  }

  // Above ten processes fewer runs: what one takes grows with their square, or faster.
  VerbResult attack(const ProtocolEntry& entry) {
    constexpr std::uint64_t kRunsOfTen = 10'000;
    const std::uint64_t processes = entry.processes(experiment_);
    VerbOptions options = options_;
    if (processes > 10) options.runs = std::max<std::uint64_t>(100, kRunsOfTen * 100 / (processes * processes));
    Command step = command_;
    step.verb = "attack";
    verbs::Campaigns in_memory(step, *options.stop);
    return attack_instance(in_memory, experiment_, options);
  }

  VerbResult verify() {
    VerifyOptions options;
    options.threads = command_.threads;
    if (!experiment_.verify.resilience.empty()) options.resilience = experiment_.verify.resilience;
    if (command_.timeout_seconds > 0) options.timeout_seconds = command_.timeout_seconds;
    const experiment::StopRelay relay(*options_.stop);
    options.stop = relay.token();
    const auto begin = std::chrono::steady_clock::now();
    std::error_code absent;
    std::filesystem::remove(command_.out / "index.html", absent);  // a forced stop must not leave an earlier page
    StopGuard guard(command_, listener_, "tour", "all", relay.token());
    std::vector<verbs::ModelResult> models = read_verified_models(options);
    verbs::verify_models(models, options, [&](const verbs::ModelResult& model, const SpecResult& spec) {
      const std::string name = "verify." + (models.size() > 1 ? model.name + "." : "") + spec.spec;
      guard.update([&](VerbResult& partial) {
        partial.verdicts.push_back({name, spec.verdict, spec.seconds, spec.reason, spec.engine});
      });
    });
    for (verbs::ModelResult& model : models)
      for (const SpecResult& spec : model.specs) verbs::store_counterexample(model, spec, command_.out);
    verbs::store_schedules(models, command_.out, options);
    VerbResult result = verbs::to_verb_result(models, experiment_.file.string());
    if (proof_)
      modules::plugin<verbs::FirstOrderEngines>().prove(
          *proof_, {deadline_after(options.timeout_seconds), relay.token(), command_.threads}, result);
    result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    return result;
  }

  std::vector<verbs::ModelResult> read_verified_models(const VerifyOptions& options) const {
    try {
      return verbs::read_models(experiment_.verify.models, options);
    } catch (const InputError& error) {
      if (error.file() != "--resilience") throw;
      throw InputError(experiment_.file.string(), "/verify/resilience",
                       fmt::format("{}: {}", error.place(), error.expectation()));
    }
  }

  // What was simulated and what really ran, each held against the models that the protocol is mapped to.
  void conform_all(const ProtocolEntry& entry, const VerbResult& simulated, const VerbResult& real) {
    VerbResult all = result_of("conform");
    for (const experiment::KeptTrace& kept : simulated.traces) conform_one(entry, kept, "simulated", all);
    for (const experiment::KeptTrace& kept : real.traces) conform_one(entry, kept, "real", all);
    keep(std::move(all));
  }

  void conform_one(const ProtocolEntry& entry, const experiment::KeptTrace& kept, const std::string& kind,
                   VerbResult& all) {
    for (const std::filesystem::path& file : experiment_.verify.models) {
      const ThresholdAutomaton model = verbs::read_model_file(file);
      if (std::find(entry.models.begin(), entry.models.end(), model.name) == entry.models.end()) continue;
      add_conformance(verbs::conform_trace(kept.trace, kept.name, model, *options_.stop), kind, model.name, all);
    }
    if (!proof_ || verbs::refinement_of(entry.name) == nullptr) return;
    const VerbResult one = verbs::conform_first_order(command_, kept.trace, kept.name, *options_.stop);
    const std::string name = proof_->file.filename().string();
    if (one.facts.contains("out_of_scope")) {
      all.facts["not_applicable"] = fmt::format("out of the scope of {}: {}", name, one.facts.at("out_of_scope"));
    } else {
      add_conformance(one, kind, name, all);
    }
  }

  static void add_conformance(const VerbResult& one, const std::string& kind, const std::string& model,
                              VerbResult& all) {
    for (PropertyVerdict verdict : one.verdicts) {
      verdict.property = fmt::format("{} run of {}", kind, model);
      all.verdicts.push_back(std::move(verdict));
    }
    all.seconds += one.seconds;
    all.metrics["steps"] += one.metrics.at("steps");
    all.metrics["moves"] += one.metrics.at("moves");
  }

  // Each property is as strong as the best search of the code has made it. A proof is about the model.
  Strength strength_of_code() const {
    std::map<std::string, Strength> best;
    for (const VerbResult& result : results_)
      for (const PropertyVerdict& verdict : result.verdicts)
        if (verdict.verdict == Verdict::kHolds && verbs::verb_row(result.verb).has(verbs::VerbRow::kMakesRuns))
          best[verdict.property] = std::max(best[verdict.property], verdict.strength);
    return best.empty() ? Strength::kSampled
                        : std::ranges::min_element(best, {}, &decltype(best)::value_type::second)->second;
  }

  static void add(const VerbResult& result, VerbResult& whole) {
    for (PropertyVerdict verdict : result.verdicts) {
      verdict.property = result.verb + "." + verdict.property;
      whole.verdicts.push_back(std::move(verdict));
    }
    for (const auto& [name, value] : result.metrics) whole.metrics[result.verb + "." + name] = value;
    world::Scope scope = experiment::scope_of(result);
    for (auto* items : {&scope.on, &scope.off, &scope.limits})
      for (world::Scope::Item& item : *items) item = {result.verb + "." + item.name, result.verb + ": " + item.text};
    experiment::add_scope(scope, whole);
    experiment::merge_gaps(result, whole);
    whole.seconds += result.seconds;
  }

  const Command& command_;
  verbs::Listener& listener_;
  Experiment experiment_;
  VerbOptions options_;
  std::optional<verbs::Proof> proof_;
  std::vector<VerbResult> results_;
  std::string unstored_;  // why, where a result could not be stored
};

}  // namespace

VerbOutcome tour_protocol(const VerbCall& call) {
  return Tour(call).run();
}

}  // namespace parley::targets
