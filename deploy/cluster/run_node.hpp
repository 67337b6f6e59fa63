// One process of a cluster, as a program of its own.
#pragma once

#include "verbs/command/command.hpp"

namespace parley::deploy {

// Returns the exit status. Throws InputError and EnvironmentError.
int run_node(const Command& command, const std::atomic<bool>& stop);

}  // namespace parley::deploy
