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

// So many ports at which nodes can listen: from `first` on, or any if that is 0.
std::vector<std::uint16_t> reserve_ports(const std::string& address, std::uint16_t first, std::size_t count);

void require_disk_space(const std::filesystem::path& folder);

}  // namespace parley::cli::hosts
