// How much a verdict that holds is worth (docs/results.md).
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace parley {

// From the weakest to the strongest.
enum class Strength : std::uint8_t {
  kSampled,     // some runs
  kBounded,     // all runs up to a bound that leaves some out
  kExhaustive,  // all runs of one instance, with the faults of its scope
  kProved       // all runs of a model, for every size
};
inline constexpr std::array<std::string_view, 4> kStrengthNames{"sampled", "bounded", "exhaustive", "proved"};

constexpr std::string_view strength_name(Strength strength) {
  return kStrengthNames[static_cast<std::size_t>(strength)];
}

}  // namespace parley
