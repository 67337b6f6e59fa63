// The numbers of other languages: integers of any size, and floats. Engines see both as integers of 64 bits.
//
// An integer that fits is itself. A larger one is a hash of it near the end of the range, which a process-wide table
// turns back into the number wherever it is encoded or printed. So the encoding is plain LEB128 of any length.
// A float is its bits, with those of a negative magnitude inverted so that it orders as the integer does.
#pragma once

#include <compare>
#include <optional>
#include <string>

#include "protocols/core/reflect/type.hpp"

namespace parley::reflect {

const Type& unbounded_type(bool is_signed);
const Type& float_type();
bool is_unbounded(const Type& type);

// Of a canonical encoding of more than 64 bits. None once the table is full.
std::optional<std::uint64_t> word_of_long_number(std::string_view encoding, bool is_signed);
// Empty if the word stands for itself.
std::string_view long_encoding_of(std::uint64_t word, bool is_signed);

std::uint64_t word_of_float(double value);
double float_of_word(std::uint64_t word);

// These take an integer type of any sort.
std::string number_text(std::uint64_t word, const Type& type);
std::optional<std::uint64_t> parse_number(std::string_view text, const Type& type);
std::strong_ordering compare_numbers(std::uint64_t a, std::uint64_t b, const Type& type);

}  // namespace parley::reflect
