// The "path=value" pairs of --set, such as "n=1000" or "network/loss=0.1".
#pragma once

#include <string>

#include <nlohmann/json.hpp>

namespace parley::experiment {

// Without a leading slash.
std::string path_of_setting(const std::string& setting);

// The value is JSON when it parses as such, and a string otherwise. Throws InputError.
void apply_setting(nlohmann::json& document, const std::string& setting);

struct Experiment;

// Campaigns neither draw what the command line has set, nor let the file's attack/parameters replace it.
Experiment with_pins(Experiment experiment, const std::vector<std::string>& settings);

}  // namespace parley::experiment
