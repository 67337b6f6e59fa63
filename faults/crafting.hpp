// The messages of the strategy `craft`, for any protocol. Each takes one choice, which seeds all that is drawn for it.
#pragma once

#include "faults/strategy.hpp"
#include "protocols/core/reflect/type.hpp"

namespace parley::faults {

struct Craft;

using KnownMessages = InlineVector<reflect::ConstRef, 64>;

// Turns `message` into a lie and returns who is told it. `truthful` holds the intended receivers, and afterwards those
// who still get the original.
ProcessSet edit_message(const Craft& craft, const Scene& scene, KnownMessages known, reflect::Ref message,
                        ProcessSet& truthful);

// Overwrites `message` with one of any kind, and returns its receivers.
ProcessSet invent_message(const Craft& craft, const Scene& scene, KnownMessages known, reflect::Ref message);

// Whether `message` holds a statement that `signer` signed.
bool quotes(reflect::ConstRef message, ProcessId signer);

}  // namespace parley::faults
