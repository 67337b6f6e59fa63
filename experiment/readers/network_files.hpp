// The graph and latency files that an experiment names (docs/graphs.md). Paths are relative to `folder`.
// All functions throw InputError, and print each distinct warning once on stderr.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

#include "experiment/document.hpp"
#include "net/sim/options.hpp"

namespace parley::experiment {

void warn_about_file(const std::filesystem::path& file, const std::string& warning);

// The existing file that the member "file" names.
std::filesystem::path named_file(const Place& section, const std::filesystem::path& folder);

// A "topology" section whose type is a file format.
Topology read_topology_file(const Place& place, std::uint32_t n, const std::filesystem::path& folder);

// For a study whose lnd topology has "capacities": true, replaces that key by the parameter "channels".
void list_funded_channels(nlohmann::json& document, const std::filesystem::path& name);

// A latency of type "regions", given as a matrix or as a file.
sim::Regions read_regions(const Place& place, std::uint32_t processes, const std::filesystem::path& folder);

// The number of nodes in the experiment's graph file, or else of processes that its latency file places.
std::optional<std::uint32_t> size_from_files(const Place& root, const std::filesystem::path& folder);

// Traces carry the document to other folders. Inlines a small latency file, and makes the remaining paths absolute.
void make_files_portable(nlohmann::json& document, const sim::Network& network, const std::filesystem::path& folder);

}  // namespace parley::experiment
