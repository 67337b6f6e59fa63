// Campaigns as experiments ask for them and verbs report them.
#pragma once

#include <functional>
#include <span>

#include "checker/campaign/result.hpp"
#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "protocols/core/erased.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// Throws InputError where the experiment is no instance of the protocol.
using RunCampaign = std::function<faults::CampaignResult(const Experiment&, const faults::CampaignOptions&)>;

// The same. Without one, the experiment's module makes the configuration.
using Configure = std::function<ErasedConfig(const Experiment&)>;

// Whether a drawn configuration is to be run. Without one, all are.
using Admits = std::function<bool(const ErasedConfig&)>;

// The portfolio (attack_portfolio.hpp) needs a RunCampaign that takes any size and keeps to the options it is given.
enum class AttackSearches : std::uint8_t { kSampling, kPortfolio };

faults::CampaignOptions attack_options(const Experiment& experiment, const VerbOptions& verb);

// As it is stored: with its experiment, and with only one turn of a stall's cycle.
world::Trace trace_of_finding(const Experiment& experiment, const ErasedConfig& config, faults::Finding finding);

// Shares the runs among the experiment's instances and drawn ones, and seeks a finding again with fewer processes.
// Throws InputError.
VerbResult attack_with(const Experiment& experiment, const VerbOptions& verb, std::span<const PropertyInfo> properties,
                       const RunCampaign& run_campaign, const Configure& configure = {}, const Admits& admits = {},
                       AttackSearches searches = AttackSearches::kSampling);

}  // namespace parley::verbs
