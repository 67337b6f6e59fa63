#include "checker/campaign/campaign.hpp"

namespace parley::faults {

namespace {

// Makes run number `index` again, recorded, and shrinks it to one that breaks nothing that the run left whole.
Finding explain(const CampaignOptions& options, const SwarmSpace& space, const ErasedConfig& config,
                std::uint64_t index, const Lineage& lineage, Cutoff& cutoff) {
  const std::span<const PropertyInfo> properties = config.table().facts.properties;
  const PropertySet judged = judged_properties(properties, options.properties);
  CampaignRun<Erased> run(space, config, judged);
  Coverage coverage = empty_coverage(space, properties);
  Recording<Mixed<Erased>> recording;
  const Outcome outcome = run.execute(options.seed, lineage, coverage, &recording);
  check(!outcome.violated().empty(), "a violation does not happen again: a handler is not deterministic");
  const std::size_t property = first_violation(outcome);
  const PropertyInfo& info = properties[property];
  const PropertySet whole{always_among(properties, judged).bits & ~outcome.broken.bits};
  const bool in_rounds = info.kind == PropertyKind::kAlways && space.is_synchronous();
  const Goal goal{property, info.kind, space.healthy_steps(), whole, in_rounds, space.options.network.loss};
  Shrinker<Erased> shrinker(config, goal, options.shrink_budget, &cutoff);
  std::optional<Case> found = shrinker.adopt(run.mix().plan, recording);
  check(found.has_value(), "a violation of the campaign does not happen in the world: its queues are wrong");
  const Case least = shrinker.shrink(*std::move(found));
  Finding finding{index,
                  std::string(info.name),
                  info.kind,
                  least.plan,
                  recording.events.size(),
                  least.items.size(),
                  least.items.size() - least.completion_from,
                  shrinker.tried(),
                  record_trace<Erased>(config, least)};
  finding.trace.seed = options.seed;
  finding.trace.violation = finding.property;
  return finding;
}

}  // namespace

CampaignResult run_campaign(const CampaignOptions& options, const ErasedConfig& config, MakeRunner make_runner) {
  CampaignTarget target{swarm_space<Erased>(options, config), config.table().facts.properties, {}, {}};
  const PropertySet judged = judged_properties(target.properties, options.properties);
  target.make_runner = [&]() -> std::unique_ptr<Runner> {
    if (make_runner != nullptr) return make_runner(target.space, config, judged);
    return std::make_unique<CampaignRun<Erased>>(target.space, config, judged);
  };
  target.explain = [&](std::uint64_t index, const Lineage& lineage, Cutoff& cutoff) {
    return explain(options, target.space, config, index, lineage, cutoff);
  };
  return run_campaign(options, target);
}

}  // namespace parley::faults
