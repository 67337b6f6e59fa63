// The messages of the strategy `craft`, for any protocol. Each has one seed, from which all else is drawn for it.
#pragma once

#include "faults/strategy.hpp"
#include "protocols/core/reflect/type.hpp"

namespace parley::faults {

struct Craft;

struct KnownMessages {
  InlineVector<reflect::ConstRef, 64> all;
  std::optional<reflect::ConstRef> latest;  // that was received
};

// The message inside an erased one.
reflect::ConstRef unerased(reflect::ConstRef message);

// Counts a message of `kind`, and returns how many chances to lie about it there are: fewer the more often it came.
std::uint32_t count_chances(std::uint32_t variants, std::size_t kind, std::vector<std::uint32_t>& counts);

// The seed of a lie, if one is told. A `habit` other than 0 is that seed.
std::optional<std::uint64_t> draw_lie(const Craft& craft, Chance chance, std::uint32_t habit, Choices& choices);

// Turns `message` into a lie and returns who is told it. `truthful` holds the intended receivers, and afterwards those
// who still get the original.
ProcessSet edit_message(const Craft& craft, const Scene& scene, const KnownMessages& known, std::uint64_t seed,
                        reflect::Ref message, ProcessSet& truthful);

// Overwrites `message` with one of any kind, and returns its receivers.
ProcessSet invent_message(const Craft& craft, const Scene& scene, const KnownMessages& known, std::uint64_t seed,
                          reflect::Ref message);

// Makes a message of `author` the faulty process's own: it takes the author's place in the outermost statements, and
// signs them.
void adopt_message(const Scene& scene, ProcessId author, reflect::Ref message);

// Whether `message` holds a statement that `signer` signed.
bool quotes(reflect::ConstRef message, ProcessId signer);

}  // namespace parley::faults
