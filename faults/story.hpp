// What a lie has changed, in a form that can be applied to other messages: the same false value, and digests that fit.
#pragma once

#include "faults/value_editor.hpp"
#include "protocols/core/hash_watch.hpp"

namespace parley::faults {

struct DigestChange {
  crypto::HashValue before;
  crypto::HashValue after;
};

struct Story {
  std::vector<Replacement> values = {};
  std::vector<DigestChange> digests = {};
  std::uint64_t shift = 0;                     // by how much a number has changed, modulo 2^64
  bool takes_over = false;                     // as in Replacement
  std::uint64_t audience = ~std::uint64_t{0};  // a bit for each receiver, modulo 64
  std::vector<Replacement> records = {};       // the structs around `values`, the outermost first

  // Adds the smallest parts in which two values of one type differ.
  void add_differences(reflect::ConstRef truth, reflect::ConstRef lie, std::string_view field = {});
  // Returns whether the message has changed.
  bool apply(ValueEditor& editor, reflect::Ref message) const;
  // The same with only whole records, strings and digests. A lone number could be an index there.
  bool apply_to_state(ValueEditor& editor, reflect::Ref state) const;
};

// A message may hold a digest or its first bytes: as bytes, as words in either byte order, or in hexadecimal. A
// whole digest may also be part of a longer string.
bool replace_digest(ValueEditor& editor, reflect::Ref message, const DigestChange& change, bool takes_over);

// Overwrites the array of 4 to 32 bytes that has this place among the message's. Returns false if there are too few.
// In a message without such an array, the places are its integers and strings, each in several forms.
bool plant_digest(ValueEditor& editor, reflect::Ref message, const crypto::HashValue& digest, std::size_t place);

// Adds `shift` to some of the message's numbers, and subtracts it from others.
void shift_numbers(ValueEditor& editor, reflect::Ref message, std::uint64_t shift, Rng& rng);

// Adds `shift` to the number that has this place among the message's. Returns false if there are too few.
bool shift_number(ValueEditor& editor, reflect::Ref message, std::uint64_t shift, std::size_t place);

// Gives one string or list of bytes another length, close to its own or a power of two up to 4,096. Returns false if
// the message has none.
bool resize_string(ValueEditor& editor, reflect::Ref message, Rng& rng);

// Counts up some of the message's digests and strings, so that a series of calls with equal draws never repeats one.
void advance_names(ValueEditor& editor, reflect::Ref message, Rng& rng);

// Offers `change` each leaf and digest that the adversary may alter. A statement that changes is signed again.
bool change_atoms(ValueEditor& editor, reflect::Ref value, bool takes_over, FunctionRef<bool(reflect::Ref)> change);

}  // namespace parley::faults
