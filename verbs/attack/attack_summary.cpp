#include "verbs/attack/attack_summary.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <optional>
#include <utility>
#include <vector>

#include "checker/campaign/coverage.hpp"
#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/model/swarm.hpp"
#include "checker/campaign/run_campaign.hpp"
#include "checker/campaign/search/effort.hpp"
#include "checker/campaign/search/suspects.hpp"
#include "checker/campaign/shrink/finding.hpp"
#include "experiment/evidence.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/machine.hpp"
#include "experiment/ranks.hpp"
#include "experiment/readers/odds_reader.hpp"
#include "experiment/scope.hpp"
#include "experiment/traces/repeats.hpp"
#include "faults/plan_writer.hpp"
#include "modules/instance.hpp"
#include "net/world/replay.hpp"
#include "support/counted.hpp"
#include "verbs/attack/attack_control.hpp"
#include "verbs/attack/attack_gaps.hpp"
#include "verbs/attack/attack_instances.hpp"
#include "verbs/attack/attack_metrics.hpp"
#include "verbs/attack/attack_portfolio.hpp"
#include "verbs/attack/attack_shorter.hpp"
#include "verbs/attack/findings.hpp"

namespace parley::verbs {

namespace {

PropertyVerdict judge(const PropertyInfo& property, std::size_t index, const faults::CampaignResult& found) {
  const faults::Coverage& coverage = found.coverage;
  PropertyVerdict verdict{std::string(property.name), Verdict::kHolds, found.seconds, ""};
  const std::uint64_t runs = coverage.checked_runs();
  if (runs == 0) {
    verdict.verdict = Verdict::kUnknown;
    verdict.note = "no run was completed";
    verdict.reason = experiment::VerdictReason::kCutShort;
  } else if (property.kind == PropertyKind::kSometimes) {
    verdict.verdict = coverage.witnessed[index] > 0 ? Verdict::kHolds : Verdict::kUnknown;
    verdict.note = fmt::format("in {} of {} runs", coverage.witnessed[index], runs);
    verdict.reason = coverage.witnessed[index] > 0 ? experiment::VerdictReason::kWitnessed
                                                   : experiment::VerdictReason::kNotWitnessed;
  } else if (coverage.violations[index] > 0) {
    verdict.verdict = Verdict::kViolated;
    verdict.note = fmt::format("in {} of {} runs", coverage.violations[index], runs);
    verdict.reason = experiment::VerdictReason::kSampled;
  } else if (found.finding && found.finding->broken.contains(index)) {
    verdict.verdict = Verdict::kViolated;
    verdict.note = "in the counterexample";
  } else if (coverage.undecided.contains(index) && coverage.undecided_runs == 0) {
    verdict.verdict = Verdict::kUnknown;
    verdict.note = "a run was still waiting for it when the time was spent; declare a bound, or raise --effort";
  } else if (coverage.undecided.contains(index)) {
    const auto reason = static_cast<faults::campaign::Liveness>(std::countr_zero(coverage.why_undecided));
    verdict.verdict = Verdict::kUnknown;
    verdict.note = fmt::format("at the step limit of {} of {} runs, {}; raise /attack/max_steps",
                               coverage.undecided_runs, runs, why_undecided(reason));
    if (!needs_more_steps(reason))
      verdict.note = fmt::format("in {} of {} runs, {}", coverage.undecided_runs, runs, why_undecided(reason));
  } else {
    verdict.note = "not broken in " + counted(runs, "run");
    if (found.finding) verdict.note += "; the campaign ended at its finding";
    if (found.out_of_time) verdict.verdict = Verdict::kUnknown;
    verdict.reason = found.out_of_time ? experiment::VerdictReason::kCutShort : experiment::VerdictReason::kSampled;
    experiment::require_evidence(property, coverage.tested.contains(index), verdict);
  }
  return verdict;
}

// What was asked for and did not happen, so that nobody takes it for withstood.
void tell_untried(const experiment::AttackSection& section, const faults::CampaignResult& found, VerbResult& result) {
  if (found.finding) return;
  if (std::ranges::count(found.scope.limits, "memory", &world::Scope::Item::name) > 0)
    return result.lines.push_back("stopped near the memory limit; raise --max-memory, or use a smaller n");
  if (found.out_of_time) {
    result.lines.emplace_back(
        found.runs == 0 ? "stopped before the first run ended; raise --timeout or --effort, or use a smaller n"
                        : "stopped by --timeout or an interrupt before all planned runs were made");
    return;
  }
  if (section.crashes > 0 && found.coverage.restarts == 0)
    experiment::add_missed_faults({"no run had a restart: /attack/crashes needs more runs"}, result);
  if (section.duplication && found.coverage.duplicated == 0)
    experiment::add_missed_faults({"no run had a duplicate: /attack/duplication needs more runs, or more messages"},
                                  result);
  for (const std::string& strategy : section.strategies)
    if (const auto runs = result.metrics.find("runs_with_" + strategy);
        runs != result.metrics.end() && runs->second == 0)
      experiment::add_missed_faults(
          {fmt::format("no run had the strategy {}: no process was faulty, or it does not apply", strategy)}, result);
}

// If the event never came, no run had a faulty process.
void require_corruption(const std::string& event, const faults::CampaignResult& found, VerbResult& result) {
  const auto index = static_cast<std::size_t>(std::ranges::find(found.properties, event) - found.properties.begin());
  if (index == found.properties.size() || found.coverage.witnessed[index] > 0) return;
  for (PropertyVerdict& verdict : result.verdicts)
    if (verdict.verdict == Verdict::kHolds && verdict.reason == experiment::VerdictReason::kSampled)
      verdict = {verdict.property, Verdict::kUnknown, verdict.seconds,
                 fmt::format("nobody was corrupted, because {} held in no run", event)};
}

// The shrinker minimises faults and the steps that set up a finding. It then lets a stalled run go on anew.
std::string why_longer(std::size_t kept, std::size_t shrunk) {
  const std::string line = "the shrunk run is longer than the recorded one: ";
  if (kept >= shrunk) return line + "it has simpler faults or choices, which take more steps";
  return line + fmt::format("the last {} of its {} steps only let it finish", shrunk - kept, shrunk);
}

void add_finding(const Experiment& experiment, const ErasedConfig& config, faults::Finding finding,
                 VerbResult& result) {
  result.lines.push_back("the counterexample violates " + finding.property);
  result.lines.insert(result.lines.end(), finding.notes.begin(), finding.notes.end());
  if (const auto& failure = finding.trace.failure)
    result.verdicts.push_back({finding.property, Verdict::kViolated, result.seconds,
                               fmt::format("the handler of p{} {}", failure->step.process, failure->what)});
  result.metrics["first_violation_run"] = static_cast<double>(finding.run);
  const std::size_t recorded = finding.recorded_events;
  const std::size_t kept = finding.events - finding.completing_events;
  const std::shared_ptr<const faults::Circumstances> circumstances = finding.circumstances;
  world::Trace trace = trace_of_finding(experiment, config, std::move(finding));
  const std::size_t shrunk = trace.steps.size() + (trace.failure ? 1 : 0);
  result.metrics["recorded_events"] = static_cast<double>(recorded);
  result.metrics["shrunk_events"] = static_cast<double>(shrunk);
  if (shrunk > recorded) result.lines.push_back(why_longer(kept, shrunk));
  result.traces.push_back({"attack-counterexample.trace.jsonl", std::move(trace), true});
  if (circumstances != nullptr) add_scenario(result.traces.back(), result, &config, circumstances.get());
}

}  // namespace

world::Trace trace_of_finding(const Experiment& experiment, const ErasedConfig& config, faults::Finding finding) {
  // The trace's experiment states the faults that were found, so that it replays as it is.
  finding.trace.experiment = experiment.document;
  finding.trace.experiment["faults"] = faults::write_fault_plan(finding.plan);
  // The steps of other programs all look alike, so one turn would end before the reads that show what is missing.
  if (finding.circumstances != nullptr && finding.circumstances->least.is_endless &&
      !finding.circumstances->options.runs_programs) {
    world::Trace turn = traces::with_one_turn(finding.trace, finding.circumstances->least.completion_from);
    const faults::MixedConfig<Erased> mixed(config, finding.plan);
    if (turn.repeats_from && world::replay<faults::Mixed<Erased>>(turn, mixed).agrees()) return turn;
  }
  return std::move(finding.trace);
}

namespace {

// The finding is one of `least`, which has `config`.
VerbResult summarise(const Experiment& experiment, const VerbOptions& verb, std::span<const PropertyInfo> properties,
                     faults::CampaignResult found, const Experiment& least, const ErasedConfig& config,
                     const modules::FoundProbe& probe) {
  VerbResult result;
  result.verb = "attack";
  result.file = experiment.file.string();
  result.seed = verb.seed;
  result.seconds = found.seconds + found.shrink_seconds;
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (modules::is_wanted(experiment, properties[index].name))
      result.verdicts.push_back(judge(properties[index], index, found));
  require_corruption(experiment.attack.extensions.corrupt_after, found, result);
  add_attack_metrics(found, result);
  experiment::add_scope(found.scope, result);
  tell_untried(experiment.attack, found, result);
  add_gaps(found, probe, result);
  if (!found.finding) return result;
  add_finding(least, config, *std::move(found.finding), result);
  const std::vector<std::string> settings = settings_between(experiment, least);
  result.details["configuration"] = settings;
  if (!settings.empty()) result.lines.push_back(fmt::format("its configuration: {}", fmt::join(settings, " ")));
  if (least.n < experiment.n)
    result.lines.push_back(fmt::format("shrunk from {} to {} processes (t = {})", experiment.n, least.n, least.t));
  return result;
}

void note_sampled(const ProtocolFacts& facts, VerbResult& result) {
  for (const PropertyInfo& invariant : facts.properties.subspan(facts.first_invariant))
    for (PropertyVerdict& verdict : result.verdicts)
      if (verdict.property == invariant.name && verdict.verdict == Verdict::kHolds)
        verdict.note += "; checked at sampled steps";
}

std::optional<faults::CampaignResult> run_if_valid(const RunCampaign& run_campaign, const Experiment& experiment,
                                                   const faults::CampaignOptions& options) {
  try {
    return run_campaign(experiment, options);
  } catch (const InputError&) {
    return std::nullopt;
  }
}

// Replaces the finding by one of the same property in an instance of fewer processes, if a short campaign comes upon
// it, and returns that instance.
Experiment shrink_instance(const RunCampaign& run_campaign, const Experiment& experiment,
                           faults::CampaignOptions options, faults::Finding& finding, const ProtocolTable& table) {
  constexpr std::uint64_t kMostRuns = 1'000;
  options.runs = std::min(options.runs, kMostRuns);
  options.effort = std::min(options.effort, 0.5 * faults::patience_with(table));
  options.properties = {finding.property};
  options.variants.clear();
  options.peers = nullptr;
  options.watcher = {};
  options.ends_when_served = true;
  for (const Experiment& smaller : smaller_instances(experiment)) {
    options.faulty = *smaller.attack.faulty;
    std::optional<faults::CampaignResult> found = run_if_valid(run_campaign, smaller, options);
    if (!found || !found->finding || found->finding->property != finding.property) continue;
    found->finding->run = finding.run;
    finding = *std::move(found->finding);
    return smaller;
  }
  return experiment;
}

PropertySet hostile_properties(const Experiment& experiment, std::span<const PropertyInfo> properties) {
  const std::vector<std::string>& names = experiment.attack.hostile_properties;
  std::vector<std::string> known;
  for (const PropertyInfo& property : properties) known.emplace_back(property.name);
  for (std::size_t index = 0; index < names.size(); ++index)
    modules::instance_detail::check_name(experiment, fmt::format("/attack/hostile/properties/{}", index), names[index],
                                         known);
  return names.empty() ? PropertySet{} : faults::judged_properties(properties, names);
}

// Such a campaign would seem to test faulty servers, and have none.
void check_faulty_stake(const Experiment& experiment, ServerWeights weights) {
  const std::uint64_t budget = experiment.attack.faulty.value_or(experiment.t);
  if (weights.empty() || (budget == 0 && experiment.attack.twins_scenes == 0)) return;
  if (const std::uint64_t least = std::ranges::min(weights); least > budget)
    throw InputError(
        experiment.file.string(), experiment.attack.faulty ? "/attack/faulty" : "/t",
        fmt::format("expected at least {}, the stake of the lightest server; otherwise none can be faulty", least));
}

// Adds the drawn instances to the given ones, and returns all but the first.
std::vector<faults::Variant> add_variants(std::vector<Experiment>& instances, const Configure& configure,
                                          const Admits& admits, std::uint64_t seed) {
  std::vector<faults::Variant> variants;
  const auto add = [&](const Experiment& instance, bool is_drawn) {
    auto config = std::make_shared<ErasedConfig>(configure(instance));
    check_faulty_stake(instance, server_weights(*config));
    if (is_drawn && admits && !admits(*config)) return false;
    variants.push_back({std::move(config), instance.attack.faulty.value_or(instance.t), is_drawn});
    return true;
  };
  for (const Experiment& instance : instances) add(instance, false);
  const ProtocolFacts& facts = variants.front().config->table().facts;
  const std::size_t given = instances.size();
  for (Experiment& instance : drawn_instances(instances, facts.ranges, seed, [&](const Experiment& drawn) {
         try {
           return add(drawn, true);
         } catch (const InputError&) {
           return false;
         }
       }))
    instances.push_back(std::move(instance));
  for (std::size_t index = 0; index < given && instances[index].attack.hostile_faulty > 0; ++index) {
    variants.push_back({variants[index].config, instances[index].attack.hostile_faulty, true,
                        hostile_properties(instances[index], facts.properties)});
    instances.push_back(Experiment(instances[index]));
  }
  variants.erase(variants.begin());
  return variants;
}

SuspectedRun suspected_run_of(const Experiment& given, const Experiment& instance, const ErasedConfig& config,
                              const VerbOptions& verb, faults::Finding draft) {
  const auto settle = [given, instance, config, seed = verb.seed, stall = draft.circumstances->suspect](
                          const SuspectedRun::IsAlike& is_alike,
                          const std::function<bool()>& is_over) -> std::optional<VerbResult> {
    auto [found, effort] = stall->settle(
        [&](const faults::Finding& shorter) { return is_alike(trace_of_finding(instance, config, shorter)); }, is_over);
    if (found.out_of_time) return std::nullopt;
    VerbOptions seeded;
    seeded.seed = seed;
    const std::span<const PropertyInfo> properties = config.table().facts.properties;
    VerbResult result = summarise(given, seeded, properties, std::move(found), instance, config, {});
    result.metrics["effort"] = effort;
    return result;
  };
  return {trace_of_finding(instance, config, std::move(draft)), settle};
}

faults::SearchWatcher watcher_of(const VerbOptions& verb, const std::vector<Experiment>& instances,
                                 const Configure& configure) {
  const auto relay_to = [&](const auto& receive) {
    return [&verb, &instances, &configure, &receive](faults::Finding& finding) {
      const Experiment& instance = instances[finding.instance];
      const ErasedConfig config = configure(instance);
      if (finding.circumstances != nullptr && finding.circumstances->suspect != nullptr)
        return verb.control->suspected(suspected_run_of(instances.front(), instance, config, verb, std::move(finding)));
      const std::string property = finding.property;
      receive(property, trace_of_finding(instance, config, std::move(finding)));
    };
  };
  return {verb.control->advanced, relay_to(verb.control->found), relay_to(verb.control->undecided)};
}

}  // namespace

VerbResult attack_with(const Experiment& experiment, const VerbOptions& verb, std::span<const PropertyInfo> properties,
                       const RunCampaign& run_campaign, const Configure& configure, const Admits& admits,
                       AttackSearches searches) {
  std::vector<Experiment> instances = experiment.attacked();
  const Configure make_config = configure ? configure : Configure(&modules::honest_config<Erased>);
  const ErasedConfig honest = make_config(instances.front());
  const Experiment asked = instances.front();
  if (searches == AttackSearches::kPortfolio) add_default_restarts(honest.table(), instances);
  std::vector<faults::Variant> variants = add_variants(instances, make_config, admits, verb.seed);
  const modules::FoundProbe probe =
      configure ? modules::FoundProbe{nullptr, "it is not a module"} : modules::probe_of(experiment.protocol);
  faults::CampaignOptions options = attack_options(instances.front(), verb);
  options.variants = std::move(variants);
  options.probe = probe.probe;
  if (verb.control != nullptr) options.watcher = watcher_of(verb, instances, make_config);
  faults::CampaignResult found = searches == AttackSearches::kPortfolio
                                     ? run_portfolio(instances, options, run_campaign, make_config)
                                     : run_campaign(instances.front(), options);
  add_sizes(instances, found.coverage.instance_runs, found.scope);
  Experiment least = instances[found.finding ? found.finding->instance : 0];
  double shrinking = found.finding ? effort_of_shrinking(*found.finding, honest.table()) : 0;
  const RunCampaign run_counted = [&](const Experiment& instance, const faults::CampaignOptions& limited) {
    faults::CampaignResult more = run_campaign(instance, limited);
    shrinking += faults::effort_of(more.coverage);
    if (more.finding) shrinking += effort_of_shrinking(*more.finding, honest.table());
    return more;
  };
  if (found.finding) least = shrink_instance(run_counted, least, options, *found.finding, honest.table());
  const ErasedConfig config = found.finding ? make_config(least) : honest;
  if (found.finding) seek_shorter(run_counted, least, config, faults::effort_of(found.coverage), *found.finding);
  if (verb.control != nullptr && verb.control->shrunk) verb.control->shrunk(shrinking);
  VerbResult result = summarise(asked, verb, properties, std::move(found), least, config, probe);
  note_sampled(honest.table().facts, result);
  if (experiment.attack.properties.empty() && experiment.document.contains("/attack/properties"_json_pointer))
    result.lines.emplace_back("/attack/properties is empty, so the experiment's own properties were checked");
  if (options.faulty_clients > 0 && process_count(honest) == honest.n)
    experiment::add_ignored_setting("/attack/faulty_clients has no effect: the experiment has no clients", result);
  if (const auto attack = experiment.place().find("attack"))
    for (const std::string& path : experiment::retired_odds(*attack))
      experiment::add_ignored_setting(fmt::format("/attack/odds/{} has no effect: the search no longer has it", path),
                                      result);
  result.metrics["configurations"] = static_cast<double>(instances.size());
  return result;
}

}  // namespace parley::verbs
