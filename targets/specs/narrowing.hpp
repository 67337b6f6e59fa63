// TLC's integers have 32 bits, and it cuts wider ones off silently.
#pragma once

#include <optional>
#include <span>

#include "targets/specs/value.hpp"

namespace parley::specs {

// If the events of a run have a wider integer, replaces the largest ones with stand-ins that keep their signs, their
// order and small differences. Returns the index of the first event that has one.
std::optional<std::size_t> narrow_integers(std::span<Value> events);

// Replaces the wider integers with strings, on which TLC refuses to calculate.
void quote_wide_integers(std::span<Value> events);

// Whether this TLA+ text has a power, or a number as large as a stand-in. A stand-in may lie on the wrong side of it.
bool may_bound_stand_ins(std::string_view text);

}  // namespace parley::specs
