// What the readers of QUANTAS's documents share: optional numbers, the bounds of ours, and what people should know.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "experiment/document.hpp"

namespace parley::verbs::quantas {

inline constexpr std::uint64_t kMostPeers = 1'000'000;
inline constexpr std::uint64_t kMostTicks = 1'000'000'000;
inline constexpr std::uint64_t kEndless =
    4'000'000'000;  // operations, messages or lookups: more than a test has time for

// What runs otherwise than it may have been meant: the place in the document, and what becomes of it.
using Notes = std::vector<std::pair<std::string, std::string>>;

// Parameters are any payload there. Notes the members that `reader`, a type of peers without "Peer" in lower case, does
// not know. Throws InputError for a payload that is no object.
void note_unread(std::string_view reader, const Place& payload, Notes& notes);

// A whole number from 0 to `most`; `otherwise` where there is none. Throws InputError.
inline std::uint64_t whole_or(const Place& place, std::string_view member, std::uint64_t otherwise,
                              std::uint64_t most) {
  const auto found = place.find(member);
  return found ? found->whole(0, most) : otherwise;
}

// 0 where there is none. Throws InputError.
double chance_or_none(const Place& place, std::string_view member);

std::string lower(std::string text);

}  // namespace parley::verbs::quantas
