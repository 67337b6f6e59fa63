// Lets the adversary see what a handler compares in a dry run, and edit a message so that a comparison comes out
// otherwise. Fuzzers know this as input-to-state correspondence.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "faults/value_editor.hpp"

namespace parley::faults {

struct Comparison {
  enum class Sort : std::uint8_t { kWhole, kReal, kText };

  std::uint64_t site = 0;
  Sort sort = Sort::kWhole;
  bool is_equality = false;
  std::array<std::string, 2> operands;  // numbers are in decimal
  std::array<bool, 2> is_constant{};    // it stands in the source
  bool may_be_order = false;            // the relation is unknown, and is taken for an equality that may guard a secret
  std::uint64_t slope = 1;              // how far an operand moves if a number of the message moves by one
};

// Of this thread. A handler that fails may leave the watch on, so it holds only a bounded number.
void start_watching_comparisons();
std::vector<Comparison> stop_watching_comparisons();
bool are_comparisons_watched();
void report_comparison(const Comparison& comparison);

// Moves one operand to the other, or next to it, where the message seems to determine it. `editor` knows what the
// adversary has heard. Returns whether the message has changed.
bool meet_comparison(ValueEditor& editor, reflect::Ref message, const Comparison& comparison, Rng& rng);

// Gives a string one of the words that its type lists, or else of `words`. Returns whether there was such a string.
bool use_a_word(ValueEditor& editor, reflect::Ref message, std::span<const std::string> words, Rng& rng);

}  // namespace parley::faults
