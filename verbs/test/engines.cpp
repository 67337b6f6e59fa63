#include "verbs/test/engines.hpp"

#include <chrono>
#include <fmt/format.h>

#include "checker/campaign/run_campaign.hpp"
#include "checker/campaign/shrink/finding.hpp"
#include "checker/campaign/shrink/record_trace.hpp"
#include "checker/scenario/opening.hpp"
#include "checker/scenario/runner.hpp"
#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "modules/instance.hpp"
#include "modules/probes.hpp"
#include "modules/sanitizer.hpp"
#include "verbs/attack/attack_summary.hpp"
#include "verbs/core/channel_limits.hpp"
#include "verbs/core/partial_enums.hpp"
#include "verbs/core/untestable.hpp"
#include "verbs/test/scenario_scope.hpp"

namespace parley::verbs {
namespace {

constexpr double kEffortAroundScenario = 1;
constexpr double kSecondsAroundScenario = 3;  // for other programs, whose effort is not counted

class Staging {
 public:
  Staging(LoadedScenario loaded, const VerbOptions& verb, const AdaptCampaign& adapt, bool is_test)
      : scenario_(std::move(loaded.scenario)), experiment_(std::move(loaded.experiment)), verb_(verb), adapt_(adapt) {
    ErasedConfig config = modules::honest_config<Erased>(experiment_);
    if (is_test) check_only_what_is_expected();
    // Campaigns find failing handlers in the build that checks bounds.
    if (faults::Probe* probe = expects_returns_ ? modules::probe_of(experiment_.protocol).probe : nullptr)
      config.protocol = &probe->lease()->table();
    faults::CampaignOptions options = attack_options(experiment_, verb);
    if (adapt) adapt(options);
    instance_ = faults::instances_of(options, config).front();
    played = scenario::run_scenario(scenario_, instance_, experiment_.faults);
  }

  std::vector<std::string> skipped_lines() const {
    constexpr std::size_t kShown = 3;  // the later ones mostly follow from these
    std::vector<std::string> lines;
    for (const auto& [step, why] : std::span(played.skipped).first(std::min(kShown, played.skipped.size())))
      lines.push_back(fmt::format("{}:{}: cannot {:.100}: {:.300}", scenario_.file, step.line, format_step(step), why));
    if (played.skipped.size() > kShown)
      lines.push_back(fmt::format("{}: and {} more", scenario_.file, played.skipped.size() - kShown));
    return lines;
  }

  VerbResult search(scenario::Opening opening) const {
    const bool is_brief = opening == scenario::Opening::kVaried;
    const auto run = [&](const Experiment& asked, faults::CampaignOptions options) {
      if (asked.n != experiment_.n) return faults::CampaignResult{};  // the scenario names its processes
      if (adapt_) adapt_(options);
      if (is_brief)
        options.planned_seconds = std::min(options.planned_seconds, kSecondsAroundScenario * verb_.effort.value_or(1));
      const ErasedConfig config = modules::honest_config<Erased>(experiment_);
      const faults::SwarmSpace space = faults::swarm_space<Erased>(std::move(options), config);
      return faults::run_campaign(opened_by(scenario_, experiment_.faults, space, own_steps(), opening), config);
    };
    // Compiling the instrumented build would take longer than a brief search.
    const Configure configure =
        is_brief && !expects_returns_ ? Configure(&modules::honest_config<Erased>) : Configure();
    return attack_with(experiment_, verb_, instance_.config.table().facts.properties, run, configure);
  }

  // Not shrunk, so that it shows the scenario's own steps. Without a violation, it has so many `further` ones.
  experiment::KeptTrace trace(std::size_t further = 0) const {
    const faults::campaign::RecordedRun& run = played.run;
    faults::Case whole{run.setup.plan, run.log.items, {}, run.log.items.size()};
    std::optional<faults::Finding> finding;
    if (!run.ending.outcome.unfulfilled.empty()) {
      whole.items.resize(whole.items.size() - run.log.recording.surplus);
      whole.completion_from = own_steps();
      whole.is_endless = !run.ending.is_quiet;
    }
    if (played.violates()) {
      finding = describe_case(instance_, instance_.config, run, whole);
    } else {
      whole.items.resize(std::min(whole.items.size(), own_steps() + further));
      finding.emplace().trace = faults::record_trace<Erased>(instance_.config, whole);
      finding->plan = whole.plan;
    }
    if (!finding)
      throw EnvironmentError(scenario_.file + " fails but passes when it is repeated: a handler is not deterministic");
    return {"", trace_of_finding(experiment_, instance_.config, *std::move(finding)), played.violates()};
  }

  // Each expected property needs evidence. A scenario that expects nothing needs it for some property. A script
  // that checks states or messages has tested those, and may end before any output.
  std::optional<PropertyVerdict> untested() const {
    const bool names_them = scenario_.has(scenario::Action::kExpectProperty);
    const auto checks_behaviour = [](const scenario::Step& step) {
      return step.is_expectation() && step.action != scenario::Action::kExpectProperty;
    };
    if (scenario_.has(scenario::Action::kScripted) && std::ranges::any_of(scenario_.steps, checks_behaviour))
      return std::nullopt;
    if (!names_them && (scenario_.has(scenario::Action::kScripted) ||
                        std::ranges::any_of(scenario_.steps, &scenario::Step::is_expectation)))
      return std::nullopt;
    const ProtocolFacts& facts = instance_.config.table().facts;
    std::optional<PropertyVerdict> first;
    for (std::size_t index = 0; index < facts.first_invariant; ++index) {
      const PropertyInfo& property = facts.properties[index];
      if (!instance_.judged.contains(index) || property.kind == PropertyKind::kSometimes) continue;
      if (names_them && std::ranges::count(scenario_.steps, property.name, &scenario::Step::text) == 0) continue;
      PropertyVerdict verdict{std::string(property.name), Verdict::kHolds};
      experiment::require_evidence(property, played.tested.contains(index), verdict);
      if (!experiment::is_untested(verdict) && !names_them) return std::nullopt;
      if (experiment::is_untested(verdict) && !first) first = verdict;
    }
    return first;
  }

  bool is_finding() const { return scenario_.has(scenario::Action::kFound); }

  scenario::Played played;

 private:
  std::size_t own_steps() const {
    return played.last_line == 0 ? played.run.log.recording.healthy_from : played.run.log.items.size();
  }

  void check_only_what_is_expected() {
    std::vector<std::string> names;
    for (const scenario::Step& step : scenario_.steps)
      if (step.action == scenario::Action::kExpectProperty && std::ranges::count(names, step.text) == 0)
        names.push_back(step.text);
    expects_returns_ = std::erase(names, kHandlersReturn.name) > 0;
    if (!names.empty())
      experiment_.document["properties"] = experiment_.attack.properties = experiment_.properties = names;
  }

  scenario::Scenario scenario_;
  Experiment experiment_;
  const VerbOptions& verb_;
  const AdaptCampaign& adapt_;
  faults::CampaignInstance instance_;
  bool expects_returns_ = false;
};

PropertyVerdict lacking_evidence(const PropertyVerdict& untested) {
  return {"", Verdict::kUnknown, 0, untested.property + " was " + untested.note};
}

// Where a step is no longer possible, or a fix has taken a finding's outputs away.
PropertyVerdict search_around(const Staging& staging, VerbResult& result) {
  VerbResult around = staging.search(scenario::Opening::kVaried);
  const std::vector<scenario::Remark>& skipped = staging.played.skipped;
  const std::string cause =
      skipped.empty() ? "every step was made" : fmt::format("line {} is not possible", skipped.front().step.line);
  const double runs = result.metrics["runs"] = around.metrics.at("runs");
  if (const std::optional<PropertyVerdict> untested = staging.untested(); untested && around.traces.empty())
    for (const PropertyVerdict& verdict : around.verdicts)
      if (verdict.property == untested->property && experiment::is_untested(verdict)) return lacking_evidence(verdict);
  if (around.traces.empty())
    return {"", runs > 0 ? Verdict::kHolds : Verdict::kUnknown, 0,
            fmt::format("{}; no violation in {} runs around the scenario", cause, runs)};
  result.traces = std::move(around.traces);
  result.files = std::move(around.files);
  return {"", Verdict::kViolated, 0,
          fmt::format("{}, but a run near the scenario violates {}", cause, result.traces.front().trace.violation)};
}

PropertyVerdict judge_scenario(const Staging& staging, bool strict, VerbResult& result) {
  const scenario::Played& played = staging.played;
  if (played.was_cut) return {};
  if (played.violates() || played.unmet) result.traces.push_back(staging.trace());
  if (const auto& missed = played.run.ending.missed; missed && !played.run.ending.outcome.unfulfilled.empty())
    result.lines.push_back(result.file + ": " + describe_miss(*missed, result.traces.front().trace.violation));
  if (played.violates())
    return {"", Verdict::kViolated, 0,
            fmt::format("{} is violated {}", result.traces.front().trace.violation,
                        played.last_line == 0 ? "after the last line" : fmt::format("in line {}", played.last_line))};
  if (const auto& unmet = played.unmet)
    return {"", Verdict::kViolated, 0,
            fmt::format("line {}: {}: {}", unmet->step.line, format_step(unmet->step), unmet->text)};
  if (!played.skipped.empty() && strict)
    return {"", Verdict::kViolated, 0, fmt::format("line {} is not possible", played.skipped.front().step.line)};
  const std::optional<PropertyVerdict> untested = staging.untested();
  PropertyVerdict verdict =
      untested ? lacking_evidence(*untested) : PropertyVerdict{"", Verdict::kHolds, 0, "every step was made"};
  if (!played.skipped.empty() || (untested && staging.is_finding())) verdict = search_around(staging, result);
  if (verdict.verdict != Verdict::kHolds) return verdict;
  if (played.run.failure)
    return {"", Verdict::kUnknown, 0, "the handler of a Byzantine process " + played.run.failure->text};
  if (!played.run.ending.undecided.empty() && !needs_more_steps(played.run.ending.liveness))
    return {"", Verdict::kUnknown, 0, std::string(why_undecided(played.run.ending.liveness))};
  if (!played.run.ending.undecided.empty())
    return {"", Verdict::kUnknown, 0,
            fmt::format("at the step limit, {}; raise attack/max_steps", why_undecided(played.run.ending.liveness))};
  return verdict;
}

}  // namespace

VerbResult test_scenario(const LoadedScenario& loaded, VerbOptions verb, bool strict, const AdaptCampaign& adapt) {
  const auto begin = std::chrono::steady_clock::now();
  if (!verb.effort && !verb.runs) verb.effort = kEffortAroundScenario;
  const Staging staging(loaded, verb, adapt, true);
  VerbResult result;
  result.verb = "test";
  result.file = loaded.scenario.file;
  result.seed = verb.seed;
  result.lines = staging.skipped_lines();
  result.metrics = {
      {"scenarios", 1}, {"skipped_lines", static_cast<double>(staging.played.skipped.size())}, {"runs", 0}};
  result.details["last_line"] = staging.played.last_line;
  if (staging.played.unmet) result.details["found"] = staging.played.unmet->text;
  PropertyVerdict verdict = judge_scenario(staging, strict, result);
  if (verdict.verdict != Verdict::kViolated && verb.stop != nullptr && verb.stop->load())
    verdict = {"", Verdict::kUnknown, 0, "stopped by --timeout or an interrupt"};
  if (verdict.verdict == Verdict::kHolds && loaded.scenario.has(scenario::Action::kSanitize) &&
      !modules::is_sanitizing())
    verdict = {"", Verdict::kUnknown, 0, "a sanitizer found its error; add --sanitize"};
  if (verdict.verdict == Verdict::kHolds && !result.lines.empty())
    result.lines.push_back(result.file + ": with --strict, a step that is not possible fails the test");
  experiment::add_scope(scenario_scope(loaded.scenario, staging.played, result.metrics["runs"] > 0), result);
  verdict.property = result.file;
  verdict.seconds = result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  result.verdicts = {std::move(verdict)};
  rename_finding("test-counterexample", result);
  return with_channel_limits(loaded.experiment, std::move(result));
}

experiment::KeptTrace trace_of_scenario(const LoadedScenario& loaded, const VerbOptions& verb) {
  constexpr std::size_t kFurtherSteps = 500;  // enough for a few decisions of a small cluster, which are the evidence
  const AdaptCampaign none;
  return Staging(loaded, verb, none, true).trace(kFurtherSteps);
}

VerbResult test_scenario_text(std::string_view text, const std::string& file, const VerbOptions& verb) {
  return test_scenario(load_scenario(scenario::parse_scenario(text, file), {}, {}), verb, true);
}

VerbResult attack_from(const LoadedScenario& loaded, const VerbOptions& verb, const AdaptCampaign& adapt) {
  LoadedScenario steps = loaded;
  std::erase_if(steps.scenario.steps, [](const scenario::Step& step) {
    return step.is_expectation() || step.action == scenario::Action::kScripted;
  });
  const Staging staging(std::move(steps), verb, adapt, false);
  VerbResult result = without_untestable(
      {loaded.experiment},
      require_whole_enums(loaded.experiment, AdversaryOf::kAttack, staging.search(scenario::Opening::kWhole)));
  const std::vector<std::string> skipped = staging.skipped_lines();
  result.lines.insert(result.lines.begin(), skipped.begin(), skipped.end());
  return result;
}

void rename_finding(const std::string& stem, VerbResult& result) {
  for (experiment::KeptTrace& kept : result.traces) kept.name = stem + ".trace.jsonl";
  for (experiment::KeptFile& kept : result.files)
    for (const std::string_view extension : {std::string_view(scenario::kExtension), std::string_view(".edn")})
      if (kept.name.ends_with(extension)) kept.name = stem + std::string(extension);
}

}  // namespace parley::verbs
