// Shrinks the values of a run whose steps stay as they are: what made-up messages hold, and random draws that are
// equal.
#pragma once

#include "checker/campaign/shrink/spelled_run.hpp"

namespace parley::faults::campaign {

struct ValueTrial {
  FunctionRef<bool(const std::vector<Item>&)> accept;  // whether these items still show the violation
  FunctionRef<bool()> is_spent;
};

// A bulky value has two digits or three elements.
enum class Values : std::uint8_t { kBulky, kAll };

// Both return whether a candidate was accepted.
bool shrink_messages(const SpelledRun& run, Values which, const ValueTrial& trial);
bool shrink_equal_draws(std::vector<Item> items, const ProcessSet& liars, const ValueTrial& trial);

// Whether two failures of a handler differ only in the numbers, strings and lists that they quote. A line is no value.
bool differ_only_in_values(std::string_view one, std::string_view other);

}  // namespace parley::faults::campaign
