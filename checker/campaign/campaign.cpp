#include "checker/campaign/campaign.hpp"

#include "checker/campaign/instances.hpp"
#include "checker/campaign/probe/probe.hpp"
#include "checker/campaign/repeats.hpp"
#include "net/world/replay.hpp"
#include "support/error.hpp"

namespace parley::faults {

namespace {

constexpr std::clock_t kCandidateSeconds = 5;

Goal goal_of(const CampaignInstance& instance, const Outcome& outcome, const std::optional<Failure>& failure) {
  const ProtocolFacts& facts = instance.config.table().facts;
  const SwarmSpace& space = instance.space;
  Goal goal{0, PropertyKind::kAlways, space.healthy_steps(), {}, false, space.options.network.loss, failure};
  if (!failure) {
    goal.property = first_violation(outcome);
    goal.kind = facts.properties[goal.property].kind;
    goal.intact = {always_among(facts.properties, instance.judged).bits & ~outcome.broken.bits};
  }
  goal.in_rounds = goal.kind == PropertyKind::kAlways && space.is_synchronous();
  return goal;
}

// Makes the run again, recorded, and shrinks it to one that breaks nothing that the run left whole. None if nothing
// goes wrong this time.
std::optional<Finding> explain(const CampaignOptions& options, const CampaignInstance& instance,
                               const ErasedConfig& config, const Lineage& lineage, Cutoff& cutoff) {
  const std::span<const PropertyInfo> properties = config.table().facts.properties;
  auto run = std::make_unique<CampaignRun<Erased>>(instance.space, config, instance.judged);
  Coverage coverage = empty_coverage(instance.space, properties);
  Recording<Mixed<Erased>> recording;
  Outcome outcome;
  const std::optional<Failure> failure =
      contain([&] { outcome = run->execute(options.seed, lineage, coverage, &recording); }, run->steps());
  if (!failure && outcome.violated().empty()) return std::nullopt;
  const FaultPlan plan = run->mix().plan;
  if (failure) {
    check(!recording.events.empty(), "before any step, the protocol " + failure->text);
    run->record_choices();
    discard(run, *failure);
  }
  const Goal goal = goal_of(instance, outcome, failure);
  const std::size_t recorded_events = recording.events.size();
  if (goal.kind == PropertyKind::kEventually) recording.events.resize(recorded_events - recording.surplus);
  // Each candidate that fails in this way leaks its world.
  const std::uint32_t most = failure && failure->leaves_damage() ? 300 : options.shrink_budget;
  Shrinker<Erased> shrinker(config, goal, std::min(most, options.shrink_budget), &cutoff);
  if (options.shrink_steps != 0) {
    shrinker.limit_steps(options.shrink_steps);
    shrinker.limit_cpu_seconds(kCandidateSeconds);
  }
  std::optional<Case> found = shrinker.adopt(plan, recording);
  check(found.has_value(), "a violation of the campaign does not happen in the world: its queues are wrong");
  const Case least = shrinker.shrink(*std::move(found));
  world::Trace trace = record_trace<Erased>(config, least, failure);
  trace.steps.resize(length_without_repeats(trace, least.completion_from));
  const std::size_t events = trace.steps.size() + (trace.failure ? 1 : 0);
  Finding finding{lineage.back().stream,
                  std::string((failure ? kHandlersReturn : properties[goal.property]).name),
                  goal.kind,
                  least.plan,
                  recorded_events,
                  events,
                  events - least.completion_from,
                  shrinker.tried(),
                  std::move(trace),
                  instance_of(options, lineage)};
  finding.trace.seed = options.seed;
  world::set_violation(finding.trace, finding.property, properties);
  // Runs inspect only some steps, and only the invariants that are judged.
  const MixedConfig<Erased> mixed(config, least.plan);
  if (!failure)
    finding.broken = {world::replay<Mixed<Erased>>(finding.trace, mixed).broken.bits & instance.promised.bits};
  return finding;
}

// The probe goes first: its bounds checks stop a memory error where it begins.
Finding explain_run(const CampaignOptions& options, const CampaignInstance& instance, const Lineage& lineage,
                    Cutoff& cutoff) {
  std::optional<Finding> finding;
  if (options.probe != nullptr) {
    const std::shared_ptr<ProbeCopy> probe = options.probe->lease();
    ErasedConfig checked = instance.config;
    checked.protocol = &probe->table();
    finding = explain(options, instance, checked, lineage, cutoff);
  }
  if (!finding) finding = explain(options, instance, instance.config, lineage, cutoff);
  if (!finding)
    throw EnvironmentError(
        "a run failed but passes when it is repeated: either a handler is not deterministic (it uses a global, a clock "
        "or its own random numbers), or the machine ran short of memory");
  return *std::move(finding);
}

CampaignResult search(const CampaignOptions& options, const ErasedConfig& config, MakeRunner make_runner) {
  const std::vector<CampaignInstance> instances = instances_of(options, config);
  CampaignTarget target{instances.front().space, config.table().facts.properties, {}, {}};
  target.make_runner = [&] { return runner_of(options, instances, make_runner); };
  target.explain = [&](std::uint64_t, const Lineage& lineage, Cutoff& cutoff) {
    return explain_run(options, instances[instance_of(options, lineage)], lineage, cutoff);
  };
  return run_campaign(options, target);
}

// A broken invariant shows a fault early. A further search without invariants may show what harm it does to safety.
// A liveness failure would explain less than the invariant.
void seek_consequence(CampaignOptions options, const ErasedConfig& config, MakeRunner make_runner,
                      CampaignResult& result) {
  const ProtocolFacts& facts = config.table().facts;
  const PropertySet found = judged_properties(facts.properties, {result.finding->property});
  const PropertySet judged = judged_properties(facts.properties, std::exchange(options.properties, {}));
  if ((found.bits & facts.invariants().bits) == 0) return;
  for (std::size_t index = 0; index < facts.first_invariant; ++index)
    if (judged.contains(index) && facts.properties[index].kind == PropertyKind::kAlways)
      options.properties.emplace_back(facts.properties[index].name);
  if (options.properties.empty()) return;
  if (options.effort > 0 || options.planned_seconds > 0) options.effort = 1;
  CampaignResult further = search(options, config, make_runner);
  result.shrink_seconds += further.seconds + further.shrink_seconds;
  if (!further.finding) return;
  further.seconds += result.seconds;
  for (std::size_t index = facts.first_invariant; index < facts.properties.size(); ++index)
    further.coverage.violations[index] = result.coverage.violations[index];
  result = std::move(further);
}

}  // namespace

CampaignResult run_campaign(const CampaignOptions& options, const ErasedConfig& config, MakeRunner make_runner) {
  CampaignResult result = search(options, config, make_runner);
  if (result.finding) seek_consequence(options, config, make_runner, result);
  return result;
}

}  // namespace parley::faults
