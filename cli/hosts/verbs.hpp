// `up` and `load` on several hosts or over a sweep (docs/hosts.md). The controller is the program that the user
// started. It starts an agent on each host, which runs that host's nodes for as long as the connection lasts.
#pragma once

#include <atomic>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/command.hpp"
#include "deploy/fleet/options.hpp"

namespace parley::cli {

int run_controller(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop);
int run_agent(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop);

}  // namespace parley::cli
