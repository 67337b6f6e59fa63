// A scenario as a regression test, and as the start of a campaign. Both throw InputError. load.hpp pairs a scenario
// with its instance, and stepped_world.hpp lets a test make its steps one by one.
#pragma once

#include "checker/campaign/options.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/test/load.hpp"

namespace parley::verbs {

// Changes a campaign's options for nodes that are other programs; may be empty.
using AdaptCampaign = std::function<void(faults::CampaignOptions&)>;

// The result has one verdict, named after the file. If the code does not allow a step, a `strict` test fails, and any
// other searches around the scenario. `details` has the `last_line` that was played, and what was `found` there in
// place of an expectation.
VerbResult test_scenario(const LoadedScenario& loaded, VerbOptions verb, bool strict = false,
                         const AdaptCampaign& adapt = {});

// The scenario's steps, and the first ones of the healthy phase after them.
experiment::KeptTrace trace_of_scenario(const LoadedScenario& loaded, const VerbOptions& verb);

// Plays the text once, and searches no further if a step is not possible. `file` names it in errors.
VerbResult test_scenario_text(std::string_view text, const std::string& file, const VerbOptions& verb);

VerbResult attack_from(const LoadedScenario& loaded, const VerbOptions& verb, const AdaptCampaign& adapt = {});

// Gives the traces and scenarios of a result with one finding this name, before their extensions.
void rename_finding(const std::string& stem, VerbResult& result);

}  // namespace parley::verbs
