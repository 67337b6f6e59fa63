// Everything a cluster starts from, in one folder: cluster.json, and keys/<id>.key (mode 0600) of every process.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "experiment/experiment.hpp"
#include "net/tcp/cluster.hpp"

namespace parley::deploy {

// So many ports at which nodes can listen: from `first` on, or any if that is 0.
std::vector<std::uint16_t> reserve_ports(const std::string& address, std::uint16_t first, std::size_t count);

// Where so many nodes can be reached on 127.0.0.1: at ports that were free a moment ago.
std::vector<tcp::Address> loopback_addresses(std::uint32_t nodes);

// Empties `folder` and fills it, for `processes` with new keys; clients, those beyond `addresses`, have none. Throws
// EnvironmentError, and InputError where deploy/shape asks for what links cannot do.
// With load `generators`, the clients of each share their connections.
tcp::Cluster make_cluster_folder(const Experiment& experiment, std::uint32_t processes,
                                 const std::vector<tcp::Address>& addresses, const std::filesystem::path& folder,
                                 std::uint64_t seed, std::uint32_t generators = 0);

// Whether some process has kept a log there.
bool holds_store(const std::filesystem::path& folder);
// The same cluster at new addresses, with its keys and logs. Throws InputError if the experiment is another store's.
tcp::Cluster reopen_cluster_folder(const Experiment& experiment, const std::vector<tcp::Address>& addresses,
                                   const std::filesystem::path& folder);

// The first of `total` things that falls to generator `index` of `generators`; `total` for the one after the last.
constexpr std::uint32_t first_of_generator(std::uint32_t total, std::uint32_t index, std::uint32_t generators) {
  return static_cast<std::uint32_t>(std::uint64_t{total} * index / generators);
}

// If an earlier command made `folder`, its traces, results and logs move aside within `out`. The nodes' keys and data
// are deleted. Throws EnvironmentError.
void retire_cluster_folder(const std::filesystem::path& folder, const std::filesystem::path& out);

}  // namespace parley::deploy
