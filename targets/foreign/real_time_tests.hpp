// `test --bin` for findings of real time. They have no scenario, so their traces serve as regression tests.
#pragma once

#include "net/foreign/node_process.hpp"
#include "verbs/command/command.hpp"

namespace parley::targets {

// Those among the command's files and folders. Leaves in `files` what may hold scenarios.
std::vector<std::filesystem::path> take_real_time_traces(std::vector<std::filesystem::path>& files);

// Reruns the seed of each, and gives one verdict for each.
VerbResult test_real_time_traces(const Command& command, const std::vector<std::filesystem::path>& traces,
                                 const foreign::Program& program, const std::atomic<bool>& stop);

}  // namespace parley::targets
