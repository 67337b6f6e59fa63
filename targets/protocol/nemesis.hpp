// The faults of --nemesis for a protocol, under each verb.
#pragma once

#include "verbs/command/command.hpp"

namespace parley::targets {

// Adds them as settings. Throws InputError for a fault that the verb cannot have.
void add_faults_of_nemesis(const std::vector<std::string>& faults, Command& command);

bool is_name_of_fault(std::string_view word);

}  // namespace parley::targets
