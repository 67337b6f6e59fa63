// From a command to the problem that it poses.
#pragma once

#include "models/finite/problem.hpp"
#include "targets/specs/options.hpp"

namespace parley::targets {

// `digest` then stands for all that was read. Throws InputError, EnvironmentError and BuildInterrupted.
finite::Problem read_problem(const Command& command, finite::Spec& spec, std::string& digest,
                             const std::atomic<bool>& stop);

// The options that pose the problem, as a stored run has them.
nlohmann::json posing_options(const Command& command);
// Options that the command has already stay. Throws nlohmann::json::exception.
void adopt_posing_options(const nlohmann::json& stored, Command& command);

}  // namespace parley::targets
