// What an experiment of routed payments assumes about time, unless it says otherwise.
#pragma once

#include <filesystem>

#include <nlohmann/json.hpp>

#include "experiment/document.hpp"
#include "protocols/core/traits.hpp"

namespace parley::experiment {

// Those of the protocol that the experiment names, if any.
ProtocolTraits traits_in(const Place& root);
bool routes_over_channels(const Place& root);

// Whether the bound on delays lets a peer answer before a node gives up on it. REQUIRES: add_channel_timing is done.
bool answers_within_grace(const Place& root);

// Makes searches timed, bounds delays by half a block, and lets runs reach the payout. Warns of a network on which
// correct nodes can lose funds. REQUIRES: the document has parameters, and any schedule is a list. Throws InputError.
void add_channel_timing(nlohmann::json& document, const std::filesystem::path& name);

}  // namespace parley::experiment
