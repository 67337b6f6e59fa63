#include "verbs/verify/handlers/real_runs.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "checker/derive/witness.hpp"
#include "support/error.hpp"
#include "verbs/attack/findings.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/test/engines.hpp"

namespace parley::verbs {
namespace {

std::optional<VerbResult> as_finding(VerbResult result, const Size& size) {
  std::erase_if(result.traces,
                [](const experiment::KeptTrace& kept) { return !kept.counterexample || kept.trace.violation.empty(); });
  if (result.traces.empty()) return std::nullopt;
  result.metrics = {{"n", static_cast<double>(size.n)}, {"t", static_cast<double>(size.t)}};
  return result;
}

}  // namespace

Size size_of(const derive::ModelRun& run) {
  return {run.parameters.at(derive::kN), run.parameters.at(derive::kT)};
}

nlohmann::json RealRuns::document_at(const Size& size) const {
  nlohmann::json document{{"protocol", experiment_.protocol}, {"n", size.n}, {"t", size.t}};
  if (experiment_.document.contains("parameters")) document["parameters"] = experiment_.document.at("parameters");
  return document;
}

std::optional<Experiment> RealRuns::instance_of(nlohmann::json document) const try {
  Experiment instance = experiment::parse_experiment(std::move(document), experiment_.file);
  find_protocol(instance).validate(instance);
  return instance;
} catch (const InputError&) {
  return std::nullopt;
}

std::optional<VerbResult> RealRuns::play(const std::string& property, const derive::ModelRun& run) const try {
  const Size size = size_of(run);
  if (size.n > kLargestRun || options_.is_over()) return std::nullopt;
  std::string text;
  const nlohmann::json document = document_at(size);
  for (const auto& [key, value] : document.items()) text += fmt::format("set {}={}\n", key, value.dump());
  text += derive::scenario_steps(steps_, run, Limits{options_.end, options_.stop}.within(options_.timeout_seconds));
  text += fmt::format("expect {}\n", property);
  std::optional<VerbResult> finding = as_finding(test_scenario_text(text, "verify.scenario", verb_), size);
  if (!finding) return std::nullopt;
  if (const HostedProtocol* hosted = hosted_protocol()) hosted->confirm(*finding);
  finding->files.clear();
  add_scenario(experiment::KeptTrace(finding->traces.front()), *finding);
  if (finding->files.empty()) finding->files.push_back({"verify.scenario", text});
  return finding;
} catch (const InputError&) {  // the protocol may refuse this size
  return std::nullopt;
} catch (const derive::NotDerivable&) {
  return std::nullopt;
}

std::optional<VerbResult> RealRuns::attack(const Size& size, const std::vector<std::string>& properties,
                                           std::uint64_t runs) const {
  if (size.n > kLargestRun || options_.is_over()) return std::nullopt;
  nlohmann::json document = document_at(size);
  document["properties"] = properties;
  document["attack"]["pin"] = nlohmann::json::array({"all"});
  const std::optional<Experiment> instance = instance_of(std::move(document));
  if (!instance) return std::nullopt;
  VerbOptions brief = verb_;
  brief.runs = runs;
  brief.effort.reset();
  // What the runs refuse, such as a list in two fields, ends the command: no proof is about code that cannot run.
  return as_finding(find_protocol(*instance).attack(*instance, brief), size);
}

bool is_violated(const VerbResult& result, std::string_view property) {
  return std::ranges::any_of(result.verdicts, [&](const PropertyVerdict& verdict) {
    return verdict.property == property && verdict.verdict == Verdict::kViolated;
  });
}

PropertyVerdict& verdict_on(const std::string& property, VerbResult& result) {
  const auto known = std::ranges::find(result.verdicts, property, &PropertyVerdict::property);
  return known != result.verdicts.end() ? *known : result.verdicts.emplace_back(PropertyVerdict{property});
}

bool convict(VerbResult finding, VerbResult& result) {
  experiment::KeptTrace& kept = finding.traces.front();
  const std::string property = kept.trace.violation;
  if (is_violated(result, property)) return false;
  const std::string stem = fmt::format("{}-{}-counterexample", result.verb, property);
  kept.name = stem + ".trace.jsonl";
  PropertyVerdict& verdict = verdict_on(property, result);
  verdict = {property, Verdict::kViolated, verdict.seconds,
             fmt::format("by a run of the code at n = {}, t = {}", finding.metrics.at("n"), finding.metrics.at("t"))};
  result.traces.push_back(std::move(kept));
  for (experiment::KeptFile& file : finding.files)
    if (file.name.ends_with(".scenario")) result.files.push_back({stem + ".scenario", std::move(file.text)});
  return true;
}

std::string obstacle_in(const derive::Derivation& made, const std::optional<derive::ModelRun>& run) {
  std::vector<const derive::Path*> paths;
  if (run)
    for (const derive::Firing& firing : run->firings) paths.push_back(firing.path.get());
  for (const derive::DerivedRule& rule : made.rules.rules)
    paths.push_back(made.process.transitions[rule.transition].path.get());
  const auto stuck =
      std::ranges::find_if(paths, [](const auto* one) { return one->ending != derive::Path::Ending::kReturns; });
  check(stuck != paths.end(), "a rule leads to each location");
  return fmt::format("{}:{}: {}", (*stuck)->place.file, (*stuck)->place.line, (*stuck)->problem);
}

}  // namespace parley::verbs
