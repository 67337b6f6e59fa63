#include "experiment/engines/attack_summary.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>
#include <utility>
#include <vector>

#include "checker/campaign/coverage.hpp"
#include "checker/campaign/swarm.hpp"
#include "experiment/engines/instance.hpp"
#include "faults/plan_writer.hpp"

namespace parley::cli {

namespace {

constexpr std::uint64_t kDefaultBudget = 10'000;
constexpr std::uint64_t kMostGuided = 20'000;  // guidance costs a third of the speed: long campaigns do without

PropertyVerdict judge(const PropertyInfo& property, std::size_t index, const faults::CampaignResult& found) {
  const faults::Coverage& coverage = found.coverage;
  PropertyVerdict verdict{std::string(property.name), Verdict::kHolds, found.seconds, ""};
  if (property.kind == PropertyKind::kSometimes) {
    verdict.verdict = coverage.witnessed[index] > 0 ? Verdict::kHolds : Verdict::kUnknown;
    verdict.note = fmt::format("in {} of {} runs", coverage.witnessed[index], found.runs);
  } else if (coverage.violations[index] > 0) {
    verdict.verdict = Verdict::kViolated;
    verdict.note = fmt::format("in {} of {} runs", coverage.violations[index], found.runs);
  } else {
    verdict.note = fmt::format("not broken in {} runs", found.runs);
    if (found.out_of_time) verdict.verdict = Verdict::kUnknown;
  }
  return verdict;
}

void add_coverage(const faults::CampaignResult& found, VerbResult& result) {
  const faults::Coverage& coverage = found.coverage;
  const auto number = [](std::uint64_t value) { return static_cast<double>(value); };
  result.metrics["runs"] = number(found.runs);
  result.metrics["runs_per_second"] = found.seconds > 0 ? number(found.runs) / found.seconds : 0;
  result.metrics["steps"] = number(coverage.steps);
  result.metrics["deliveries"] = number(coverage.deliveries);
  result.metrics["timers"] = number(coverage.timers);
  result.metrics["crashes"] = number(coverage.crashes);
  result.metrics["restarts"] = number(coverage.restarts);
  result.metrics["withheld"] = number(coverage.withheld);
  result.metrics["duplicated"] = number(coverage.duplicated);
  result.metrics["partitioned_runs"] = number(coverage.partitioned_runs);
  result.metrics["runs_with_clock_drift"] = number(coverage.drifting_runs);
  result.metrics["guided_runs"] = number(coverage.guided_runs);
  if (found.scenarios > 0) result.metrics["twins_scenarios"] = number(found.scenarios);
  result.metrics["abstract_states"] = number(coverage.abstract_states);
  result.metrics["longest_run"] = number(coverage.longest_run);
  result.metrics["latest_tick"] = number(coverage.latest_tick);
  result.metrics["unfinished_runs"] = number(coverage.unfinished_runs);
  for (std::size_t index = 0; index < found.strategy_names.size() && index < coverage.strategy_runs.size(); ++index)
    result.metrics["runs_with_" + found.strategy_names[index]] = number(coverage.strategy_runs[index]);
  for (std::size_t index = 0; index < coverage.schedule_runs.size(); ++index)
    result.metrics["runs_by_" + std::string(faults::kScheduleNames[index])] = number(coverage.schedule_runs[index]);
  for (std::size_t index = 0; index < found.message_kinds.size(); ++index)
    result.metrics["delivered_" + found.message_kinds[index]] = number(coverage.delivered_kinds[index]);
}

// What was asked for and did not happen, so that nobody takes it for withstood.
void tell_untried(const AttackSection& section, const faults::CampaignResult& found, VerbResult& result) {
  if (found.finding || found.out_of_time) return;
  if (section.crashes > 0 && found.coverage.crashes == 0)
    result.lines.push_back("no run had a restart: /attack/crashes is for protocols that keep something durable");
  for (const std::string& strategy : section.strategies)
    if (const auto runs = result.metrics.find("runs_with_" + strategy);
        runs != result.metrics.end() && runs->second == 0)
      result.lines.push_back(
          fmt::format("no run had the strategy {}: nobody was faulty, or it does not apply", strategy));
}

void add_finding(const Experiment& experiment, faults::Finding finding, VerbResult& result) {
  result.lines.push_back("the counterexample violates " + finding.property);
  result.metrics["first_violation_run"] = static_cast<double>(finding.run);
  result.metrics["recorded_events"] = static_cast<double>(finding.recorded_events);
  result.metrics["shrunk_events"] = static_cast<double>(finding.events);
  // The trace's experiment states the faults that were found, so that it replays as it is.
  finding.trace.experiment = experiment.document;
  finding.trace.experiment["faults"] = faults::write_fault_plan(finding.plan);
  result.traces.push_back({"attack-counterexample.trace.jsonl", std::move(finding.trace), true});
}

// Runs that are over after a few steps are cheap.
std::uint64_t default_budget(const AttackSection& section) {
  constexpr std::uint32_t kFewSteps = 4;
  const bool is_short = section.max_steps != 0 && section.max_steps <= kFewSteps;
  return is_short ? 10 * kDefaultBudget : kDefaultBudget;
}

// The same of another size, without what the document says of single processes.
Experiment resized(const Experiment& experiment, std::uint32_t n, std::uint32_t t, std::uint32_t faulty) {
  Experiment instance = experiment;
  instance.n = n;
  instance.t = t;
  instance.attack.faulty = faulty;
  instance.faults = {};
  instance.document["n"] = n;
  instance.document["t"] = t;
  instance.document["attack"]["faulty"] = faulty;
  instance.document.erase("faults");
  instance.document.erase("deploy");
  return instance;
}

faults::CampaignOptions attack_options(const Experiment& experiment, const VerbOptions& verb) {
  const AttackSection& section = experiment.attack;
  faults::CampaignOptions options;
  options.seed = verb.seed;
  options.runs = verb.runs.value_or(default_budget(section));
  options.threads = verb.threads;
  options.guided = options.runs <= kMostGuided && section.twins_scenes == 0;
  options.faulty = section.faulty.value_or(experiment.t);
  options.strategies = section.strategies;
  options.restarts = section.crashes;
  options.network.loss = section.loss;
  options.network.duplication = section.duplication;
  options.properties = experiment.properties;
  options.max_steps = section.max_steps;
  options.scenes = section.scenes;
  options.narrow_links = section.narrow_links;
  options.clock_drift = section.clock_drift;
  options.twins_scenes = section.twins_scenes;
  options.max_seconds = verb.timeout_seconds;
  options.stop = verb.stop;
  return options;
}

// An instance of one process more, with as many faults; none where runs would take too long.
std::optional<Experiment> larger_instance(const Experiment& experiment) {
  constexpr std::uint32_t kMostProcesses = 10;  // beyond, a run takes long
  const bool has_own_links = !experiment.network.topology.is_complete();
  if (has_own_links || experiment.n >= kMostProcesses || experiment.attack.twins_scenes != 0) return std::nullopt;
  return resized(experiment, experiment.n + 1, experiment.t, experiment.attack.faulty.value_or(experiment.t));
}

// Instances of fewer processes, the smallest first, that are as resilient as the experiment's, and of whose processes
// as many more than t are faulty. Whether they are instances of the protocol is left open.
std::vector<Experiment> smaller_instances(const Experiment& experiment) {
  std::vector<Experiment> smaller;
  const std::uint32_t faulty = experiment.attack.faulty.value_or(experiment.t);
  if (!experiment.network.topology.is_complete()) return smaller;
  // Not one process: a quorum that is one too small would be none at all.
  for (std::uint32_t n = 2; n < experiment.n; ++n)
    for (std::uint32_t t = 0; t <= experiment.t; ++t) {
      const std::uint32_t fewer = experiment.t - t;
      const bool as_resilient = std::uint64_t{n} * experiment.t >= std::uint64_t{experiment.n} * t;
      if (!as_resilient || faulty < fewer || faulty - fewer > n) continue;
      smaller.push_back(resized(experiment, n, t, faulty - fewer));
    }
  return smaller;
}

// Where runs were short there is time for more of them, with other draws; none where the command says how many, or when
// something was found.
std::optional<faults::CampaignOptions> further_runs(const VerbOptions& verb, const faults::CampaignOptions& options,
                                                    const faults::CampaignResult& found) {
  constexpr std::uint64_t kSteps = 5'000'000;  // a few seconds
  constexpr std::uint64_t kMostRuns = 100'000;
  constexpr std::uint64_t kOtherDraws = 0x6d6f7265;
  if (verb.runs || found.finding || found.out_of_time || options.twins_scenes != 0) return std::nullopt;
  if (found.runs == 0 || found.runs >= kMostRuns || found.coverage.steps >= kSteps) return std::nullopt;
  const std::uint64_t steps = std::max<std::uint64_t>(1, found.coverage.steps / found.runs);
  faults::CampaignOptions further = options;
  further.seed = options.seed ^ kOtherDraws;
  further.guided = false;
  further.runs = std::min((kSteps - found.coverage.steps) / steps + 1, kMostRuns - found.runs);
  if (options.max_seconds > 0) further.max_seconds = std::max(0.001, options.max_seconds - found.seconds);
  return further;
}

// Adds what a further campaign found to what those before it did, which is no violation.
void add_runs(faults::CampaignResult& all, faults::CampaignResult more) {
  if (more.finding) more.finding->run += all.runs;
  more.coverage.merge(all.coverage);
  more.runs += all.runs;
  more.seconds += all.seconds;
  all = std::move(more);
}

// The finding is one of `least`.
VerbResult summarise(const Experiment& experiment, const VerbOptions& verb, std::span<const PropertyInfo> properties,
                     faults::CampaignResult found, const Experiment& least) {
  VerbResult result;
  result.verb = "attack";
  result.file = experiment.file.string();
  result.seed = verb.seed;
  result.seconds = found.seconds + found.shrink_seconds;
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (is_wanted(experiment, properties[index].name))
      result.verdicts.push_back(judge(properties[index], index, found));
  add_coverage(found, result);
  tell_untried(experiment.attack, found, result);
  if (found.finding) add_finding(least, *std::move(found.finding), result);
  if (least.n > experiment.n)
    result.lines.push_back(fmt::format("with {} processes (t = {}), and not with {}", least.n, least.t, experiment.n));
  if (least.n < experiment.n)
    result.lines.push_back(fmt::format("shrunk from {} to {} processes (t = {})", experiment.n, least.n, least.t));
  return result;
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
                           faults::CampaignOptions options, faults::Finding& finding) {
  constexpr std::uint64_t kMostRuns = 1'000;
  options.runs = std::min(options.runs, kMostRuns);
  options.properties = {finding.property};
  for (const Experiment& smaller : smaller_instances(experiment)) {
    options.faulty = *smaller.attack.faulty;
    std::optional<faults::CampaignResult> found = run_if_valid(run_campaign, smaller, options);
    if (!found || !found->finding) continue;
    found->finding->run = finding.run;
    finding = *std::move(found->finding);
    return smaller;
  }
  return experiment;
}

// With one process more, for a fifth of the runs. Quorums that agree for one n differ for the next: 2t + 1 is as good
// as (n + t)/2 + 1 only where n = 3t + 1, and half of n rounded up is a majority only where n is odd.
std::optional<Experiment> try_larger(const RunCampaign& run_campaign, const Experiment& experiment,
                                     faults::CampaignOptions options, faults::CampaignResult& found) {
  const std::optional<Experiment> larger = larger_instance(experiment);
  if (!larger || found.out_of_time) return std::nullopt;
  options.runs = std::max<std::uint64_t>(1, options.runs / 5);
  if (options.max_seconds > 0) options.max_seconds = std::max(0.001, options.max_seconds - found.seconds);
  std::optional<faults::CampaignResult> other = run_if_valid(run_campaign, *larger, options);
  if (!other || !other->finding) return std::nullopt;
  found = *std::move(other);
  return larger;
}

// One instance, with what was found in those before; `experiment` becomes the one that the finding is of.
void attack_instance(const RunCampaign& run_campaign, Experiment& experiment, const VerbOptions& verb,
                     const faults::CampaignOptions& options, faults::CampaignResult& all) {
  faults::CampaignResult found = run_campaign(experiment, options);
  if (const auto further = further_runs(verb, options, found)) add_runs(found, run_campaign(experiment, *further));
  std::optional<Experiment> larger;
  if (!found.finding) larger = try_larger(run_campaign, experiment, options, found);
  if (larger) experiment = *std::move(larger);
  if (found.finding) experiment = shrink_instance(run_campaign, experiment, options, *found.finding);
  add_runs(all, std::move(found));
}

}  // namespace

VerbResult attack_with(const Experiment& experiment, const VerbOptions& verb, std::span<const PropertyInfo> properties,
                       const RunCampaign& run_campaign) {
  std::vector<Experiment> instances = experiment.attacked();
  const Experiment judged = instances.front();
  faults::CampaignOptions options = attack_options(judged, verb);
  options.runs = std::max<std::uint64_t>(1, options.runs / instances.size());
  faults::CampaignResult found;
  const Experiment* last = nullptr;
  for (Experiment& instance : instances) {
    if (verb.timeout_seconds > 0) options.max_seconds = std::max(0.001, verb.timeout_seconds - found.seconds);
    attack_instance(run_campaign, instance, verb, options, found);
    last = &instance;
    if (found.finding || found.out_of_time) break;
  }
  return summarise(judged, verb, properties, std::move(found), *last);
}

}  // namespace parley::cli
