// The verb `attack`: a campaign of seeded runs with drawn faults and schedules.
#pragma once

#include "checker/campaign/run_campaign.hpp"
#include "modules/hot_loops.hpp"
#include "modules/instance.hpp"
#include "verbs/attack/attack_summary.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

template <Process P>
VerbResult attack(const Experiment& experiment, const VerbOptions& verb) {
  const faults::MixedConfig<P> config = modules::mixed_config<P>(experiment);
  Configure configure;
  if constexpr (!ErasedProcess<P>)
    configure = [](const Experiment& instance) { return erase_config<P>(modules::honest_config<P>(instance)); };
  return attack_with(
      experiment, verb, facts_of<P>(config.honest).properties,
      [](const Experiment& instance, const faults::CampaignOptions& options) {
        return faults::run_campaign(options, erase_config<P>(modules::honest_config<P>(instance)));
      },
      configure, {}, AttackSearches::kPortfolio);
}

}  // namespace parley::verbs
