// The options with which `up` and `load` use several hosts.
#pragma once

#include <CLI/CLI.hpp>

#include "cli/hosts/verbs.hpp"

namespace parley::cli {

// REQUIRES: `app` has the verbs agent, load and up.
void add_hosts_options(CLI::App& app, Command& command, HostsCommand& given);

// Whether `up` or `load` has more to do than one run on this machine. Throws InputError.
bool needs_controller(const Command& command, const HostsCommand& given);

}  // namespace parley::cli
