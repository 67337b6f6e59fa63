// A scenario together with the instance that it runs on.
#pragma once

#include "checker/campaign/options.hpp"
#include "checker/scenario/scenario.hpp"
#include "experiment/experiment.hpp"

namespace parley::verbs {

struct LoadedScenario {
  scenario::Scenario scenario;
  Experiment experiment;  // one instance; a campaign draws no other
};

// The experiment is `base`, or if that is null the file that the scenario names. The scenario's `set` lines change it,
// and then `settings`. Both functions throw InputError.
LoadedScenario load_scenario(scenario::Scenario parsed, nlohmann::json base, const std::vector<std::string>& settings);
scenario::Scenario read_scenario(const std::filesystem::path& file);

// The lines that set what shapes the experiment's instance and its fault model, except for its fault plan.
std::vector<scenario::Step> settings_for(nlohmann::json document, const faults::NetworkFaults& faults);

// The files, and in order the scenarios below the folders. Throws InputError for a folder that has none.
std::vector<std::filesystem::path> scenario_files(const std::vector<std::filesystem::path>& paths,
                                                  std::string_view ending = scenario::kExtension);

}  // namespace parley::verbs
