// The verb `attack`: a campaign of seeded runs with drawn faults and schedules.
#pragma once

#include "checker/campaign/campaign.hpp"
#include "experiment/engines/attack_summary.hpp"
#include "experiment/engines/instance.hpp"
#include "experiment/modules/protocol_entry.hpp"

namespace parley::cli {

template <Process P>
VerbResult attack(const Experiment& experiment, const VerbOptions& verb) {
  static_cast<void>(mixed_config<P>(experiment));
  return attack_with(experiment, verb, P::Problem::kProperties,
                     [](const Experiment& instance, const faults::CampaignOptions& options) {
                       return faults::run_campaign<P>(options, honest_config<P>(instance));
                     });
}

}  // namespace parley::cli
