// The sections "network" and "topology" of an experiment.
#pragma once

#include <cstdint>
#include <filesystem>

#include "experiment/document.hpp"
#include "net/sim/options.hpp"

namespace parley::experiment {

// All but the topology. `processes` counts clients too. Files are looked for in `folder`. Throws InputError.
sim::Network read_network(const Place& place, std::uint32_t processes, const std::filesystem::path& folder = {});

// A law of durations in ticks, or a number of them. Throws InputError.
sim::Latency read_latency(const Place& place);

// The graph over processes 0 .. n-1. Files are looked for in `folder`; `seed` is for random graphs that name none of
// their own. Throws InputError.
Topology read_topology(const Place& place, std::uint32_t n, const std::filesystem::path& folder, std::uint64_t seed);

// The section "crypto": costs in ticks, of which fractions count. Throws InputError.
sim::CryptoCosts read_crypto(const Place& place);
sim::ProcessingCosts read_processing(const Place& place);

}  // namespace parley::experiment
