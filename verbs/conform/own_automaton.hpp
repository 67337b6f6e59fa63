// Finds the threshold automaton that a protocol is mapped to.
#pragma once

#include <filesystem>

#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// Searches the folder of `source` (--source), then the built-in models. Throws InputError unless it finds exactly one.
std::filesystem::path own_automaton(const ProtocolEntry& entry, const std::filesystem::path& source);

}  // namespace parley::verbs
