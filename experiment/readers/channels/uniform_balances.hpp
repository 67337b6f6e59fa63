// Balances that are uniformly random. The key `uniform_channels` says how many of the listed channels have them, and
// each simulated run draws its own. The list itself holds the draw of the experiment's seed.
#pragma once

#include <cstdint>
#include <optional>

#include "experiment/experiment.hpp"
#include "experiment/readers/channels/channel_file.hpp"

namespace parley::experiment {

inline constexpr const char* kUniformChannels = "uniform_channels";

void draw_balances(ChannelFile& graph, std::uint64_t seed);

// With the balances of the run that has this seed. None if they are the experiment's own.
std::optional<Experiment> experiment_of_run(const Experiment& experiment, std::uint64_t seed);

}  // namespace parley::experiment
