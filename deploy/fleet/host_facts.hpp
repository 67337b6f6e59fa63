// What an agent finds out about its host. All throw EnvironmentError.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

namespace parley::deploy::hosts {

// `digests` of these files of the bundle, `ssh_address`, `cores`, and `machine`, which is equal on hosts that share a
// kernel.
nlohmann::json describe_host(const std::vector<std::string>& files);

// `hostname`, `cpu`, `memory_gib`, `kernel`, and the `disk` that holds `folder`.
nlohmann::json describe_hardware(std::filesystem::path folder);

// Where this login arrived; empty if it was not by ssh.
std::string ssh_address();

// The time of all cores since the boot, in any unit: `busy` and `clock`.
nlohmann::json host_cpu_time();

void require_disk_space(const std::filesystem::path& folder);

}  // namespace parley::deploy::hosts
