// A protocol's values as those of a specification (docs/export.md).
#pragma once

#include "protocols/core/reflect/type.hpp"
#include "targets/mappings/value.hpp"

namespace parley::mappings {

// Of another program's messages, state and storage, it gives the JSON that they hold.
Value value_of(reflect::ConstRef value);

// A message, timer, output or record is a variant even if the protocol has only one kind.
Value tagged_value_of(reflect::ConstRef value);

}  // namespace parley::mappings
