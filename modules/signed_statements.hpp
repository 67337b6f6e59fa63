// An invariant about a type that no message signs would hold without testing anything.
#pragma once

#include "protocols/core/erased.hpp"

namespace parley::modules {

// Throws InputError if the protocol has such an invariant.
void check_signed_statements(const ProtocolTable& table);

}  // namespace parley::modules
