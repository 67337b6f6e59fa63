// `new --language python` and `new --language go`.
#pragma once

#include "cli/command.hpp"

namespace parley::cli {

int write_node_starter(const Command& command, const std::string& language);
int write_servers_starter(const Command& command);

}  // namespace parley::cli
