// Tells from a type's description whether its values need a search for signatures.
#pragma once

#include <set>
#include <vector>

#include "protocols/core/reflect/type.hpp"

namespace parley::tcp {

// The type of `example`, and all that its values can contain.
std::set<const reflect::Type*> types_within(reflect::ConstRef example);
std::vector<const reflect::Type*> signed_types_within(reflect::ConstRef example);

// False only if no value of the type of `example` can contain a Signed<T>.
bool may_hold_signatures(reflect::ConstRef example);
bool may_hold_certificates(reflect::ConstRef example);  // of the type Certificate<T>
bool may_hold_threshold_signatures(reflect::ConstRef example);
bool may_hold_signature_lists(reflect::ConstRef example);
bool may_hold_coin_shares(reflect::ConstRef example);
bool may_hold_vrf_proofs(reflect::ConstRef example);

}  // namespace parley::tcp
