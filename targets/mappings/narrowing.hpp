// TLC's integers have 32 bits, and it cuts wider ones off silently. Parley's have 64, which the upper half of an
// unsigned integer still exceeds.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "targets/mappings/value.hpp"

namespace parley::mappings {

struct IntegerWidth {
  int bits = 0;
  std::uint64_t largest = 0;
  std::uint64_t largest_kept = 0;  // the stand-ins lie between these two
};
inline constexpr IntegerWidth kWidthInTlc{32, INT32_MAX, 2'000'000'000};
inline constexpr IntegerWidth kOwnWidth{64, INT64_MAX, 9'000'000'000'000'000'000};

// If the events of a run have a wider integer, replaces the largest ones with stand-ins that keep their signs, their
// order and small differences. Returns the index of the first event that has one.
std::optional<std::size_t> narrow_integers(std::span<Value> events, const IntegerWidth& width = kWidthInTlc);

// Replaces the wider integers with strings, on which nothing can be calculated.
void quote_wide_integers(std::span<Value> events, const IntegerWidth& width = kWidthInTlc);

// Whether this TLA+ text has a power, or a number as large as a stand-in. A stand-in may lie on the wrong side of it.
bool may_bound_stand_ins(std::string_view text, const IntegerWidth& width = kWidthInTlc);

}  // namespace parley::mappings
