// The options for scenarios.
#pragma once

#include "targets/core/target.hpp"

namespace parley::targets {

// REQUIRES: attack has --conform and --only.
void add_scenario_options(CLI::App& app, Command& command);

}  // namespace parley::targets
