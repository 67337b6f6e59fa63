// A field that a class's list leaves out would be missing from hashes, comparisons and messages, so that a search
// would take different states for the same.
#pragma once

#include "protocols/core/erased.hpp"

namespace parley::modules {

// Throws InputError if a class among the protocol's types has such a field.
void check_field_lists(const ProtocolTable& table);

}  // namespace parley::modules
