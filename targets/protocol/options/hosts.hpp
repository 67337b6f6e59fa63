// The options with which `up` and `load` use several hosts.
#pragma once

#include <CLI/CLI.hpp>

#include "deploy/hosts/verbs.hpp"

namespace parley::targets {

// REQUIRES: `app` has the verbs agent, load and up.
void add_hosts_options(CLI::App& app, Command& command, deploy::HostsCommand& given);

}  // namespace parley::targets
