// Families of oriented rings: what nodes know of their number and of how they share sources.
#pragma once

#include <array>
#include <string_view>

#include "studies/shared_randomness/quasi_covering.hpp"

namespace parley::shared_randomness {

enum class Sharing : std::uint8_t {
  kAlone,      // every node has a source of its own
  kPairs,      // at most two nodes read one source
  kTriples,    // at most three
  kAllButOne,  // one node has a source of its own, all others read another one
};
inline constexpr std::array<std::pair<Sharing, std::string_view>, 4> kSharings{{
    {Sharing::kAlone, "a node each"},
    {Sharing::kPairs, "at most two nodes"},
    {Sharing::kTriples, "at most three nodes"},
    {Sharing::kAllButOne, "one node, and all others"},
}};

// All such rings of `least` to `most` nodes, once for all rotations and names of sources; of a size, those with most
// sources first. REQUIRES: 3 <= least.
Family ring_family(Sharing sharing, std::uint32_t least, std::uint32_t most);

// The ring of n nodes that read one source each, or all but node 0 the same.
LabelledNetwork ring_alone(std::uint32_t n);
LabelledNetwork ring_all_but_one(std::uint32_t n);

}  // namespace parley::shared_randomness
