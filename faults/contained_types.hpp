// What the values of a type can contain, from its description alone.
#pragma once

#include <set>

#include "protocols/core/reflect/type.hpp"

namespace parley::faults {

// With `type` itself.
std::set<const reflect::Type*> contained_types(const reflect::Type& type);

// False only if no value of the type can contain a Signed<T>.
bool may_hold_signatures(const reflect::Type& type);

}  // namespace parley::faults
