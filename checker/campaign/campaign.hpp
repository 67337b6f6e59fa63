// A fault campaign: many seeded runs, in parallel; the first violation, by number of run, is shrunk and left as a trace
// that replays. The result is a function of the options and the instance alone, whatever the number of threads, unless
// `max_seconds` cuts it short.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "checker/campaign/campaign_core.hpp"
#include "checker/campaign/options.hpp"
#include "checker/campaign/record_trace.hpp"
#include "checker/campaign/result.hpp"
#include "checker/campaign/run.hpp"
#include "checker/campaign/shrink.hpp"
#include "checker/campaign/swarm.hpp"
#include "support/check.hpp"

namespace parley::faults {

namespace detail {

// Makes run number `index` again, recorded, and shrinks it to one that breaks nothing that the run left whole.
template <Process P>
Finding explain(const CampaignOptions& options, const SwarmSpace& space, const typename P::Config& config,
                std::uint64_t index, const Lineage& lineage, Cutoff& cutoff) {
  const std::span<const PropertyInfo> properties = P::Problem::kProperties;
  const PropertySet judged = judged_properties(properties, options.properties);
  CampaignRun<P> run(space, config, judged);
  Coverage coverage = empty_coverage(space, properties);
  Recording<Mixed<P>> recording;
  const Outcome outcome = run.execute(options.seed, lineage, coverage, &recording);
  const std::size_t property = first_violation(outcome);
  const PropertyInfo& info = properties[property];
  const PropertySet whole{always_among(properties, judged).bits & ~outcome.broken.bits};
  const bool in_rounds = info.kind == PropertyKind::kAlways && space.is_synchronous();
  const Goal goal{property, info.kind, space.healthy_steps(), whole, in_rounds, space.options.network.loss};
  Shrinker<P> shrinker(config, goal, options.shrink_budget, &cutoff);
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
                  record_trace<P>(config, least)};
  finding.trace.seed = options.seed;
  finding.trace.violation = finding.property;
  return finding;
}

}  // namespace detail

// REQUIRES: P::validate(config) finds no problem, and a plan in `options` none either.
template <Process P>
CampaignResult run_campaign(const CampaignOptions& options, const typename P::Config& config) {
  CampaignTarget target{swarm_space<P>(options, config), P::Problem::kProperties, {}, {}};
  const PropertySet judged = judged_properties(target.properties, options.properties);
  target.make_runner = [&] { return std::make_unique<CampaignRun<P>>(target.space, config, judged); };
  target.explain = [&](std::uint64_t index, const Lineage& lineage, Cutoff& cutoff) {
    return detail::explain<P>(options, target.space, config, index, lineage, cutoff);
  };
  return run_campaign(options, target);
}

}  // namespace parley::faults
