// What an agent finds out about its host. All throw EnvironmentError.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

namespace parley::cli::hosts {

// `digests` of these files of the bundle, `ssh_address`, `cores`, and `machine`, which is equal on hosts that share a
// kernel.
nlohmann::json describe_host(const std::vector<std::string>& files);

// `hostname`, `cpu`, `memory_gib`, `kernel`, and the `disk` that holds `folder`.
nlohmann::json describe_hardware(std::filesystem::path folder);

// Where this login arrived; empty if it was not by ssh.
std::string ssh_address();

// The time of all cores since the boot, in any unit: `busy` and `clock`.
nlohmann::json host_cpu_time();

// So many ports at which nodes can listen: from `first` on, or any if that is 0.
std::vector<std::uint16_t> reserve_ports(const std::string& address, std::uint16_t first, std::size_t count);

void require_disk_space(const std::filesystem::path& folder);

}  // namespace parley::cli::hosts
