// Options of the verbs that use a replicated store.
#pragma once

#include <CLI/CLI.hpp>

#include "verbs/command/command.hpp"

namespace parley::targets {

void add_gateway_options(CLI::App& verb, Command& command);
void add_load_options(CLI::App& verb, Command& command);
void add_member_options(CLI::App& verb, Command& command);
}  // namespace parley::targets
