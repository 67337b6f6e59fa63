// What a scenario says about its run as a whole, and whether it fits a protocol.
#pragma once

#include "checker/campaign/model/instance.hpp"
#include "checker/campaign/monitors/healing.hpp"
#include "checker/scenario/scenario.hpp"

namespace parley::scenario {

// Throws InputError at the first line with a process, kind, field or property that the instance lacks.
void check_scenario(const Scenario& scenario, const faults::CampaignInstance& instance, const faults::FaultPlan& plan);

ProcessSet named_by(const Scenario& scenario, Action action);

// Whether the fault model lets a Byzantine process send any message, and not only those of some strategies.
bool allows_any_message(const faults::SwarmSpace& space);

faults::campaign::Setup setup_of(const Scenario& scenario, const faults::FaultPlan& plan,
                                 const faults::SwarmSpace& space);
faults::campaign::Healing healing_of(const Scenario& scenario);
std::vector<faults::campaign::Time> delays_of(const Scenario& scenario, const faults::SwarmSpace& space);

}  // namespace parley::scenario
