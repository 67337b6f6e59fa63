// One page for a run of servers: its faults, its operations and every node's log, on one clock.
#pragma once

#include "targets/servers/run.hpp"

namespace parley::targets {

std::string servers_page(const servers::Run& run, std::uint32_t nodes, const std::string& title,
                         const std::vector<std::string>& summary);
// The same rows as plain text.
std::string servers_log(const servers::Run& run);

}  // namespace parley::targets
