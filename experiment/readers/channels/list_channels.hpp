// Builds the graph of an experiment of routed payments. channel_file.hpp parses the Lightning graphs of other programs,
// graph_edits.hpp applies the experiment's changes, and uniform_balances.hpp draws random balances.
#pragma once

#include <filesystem>

#include <nlohmann/json.hpp>

namespace parley::experiment {

// Replaces the files, topology and node names with lists of numbers, so that traces and hosts need nothing else, and
// sets n. A second call changes nothing. Throws InputError.
void list_channels(nlohmann::json& document, const std::filesystem::path& name);

}  // namespace parley::experiment
