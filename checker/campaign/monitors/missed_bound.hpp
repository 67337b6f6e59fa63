// The bound on progress that a finding rests on.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace parley::faults::campaign {

struct MissedBound {
  enum class Kind : std::uint8_t { kDerived, kWithin, kAgainWithin, kUnsettled };

  Kind kind = Kind::kDerived;
  std::uint64_t ticks = 0;
  std::size_t property = 0;  // of a declared one
};

// For people: the bound, and how to change it.
std::string describe_miss(const MissedBound& missed, std::string_view property);

}  // namespace parley::faults::campaign
