// Tells from a type's description whether its values need a search for signatures.
#pragma once

#include "protocols/core/reflect/type.hpp"

namespace parley::tcp {

// False only if no value of the type of `example` can contain a Signed<T>.
bool may_hold_signatures(reflect::ConstRef example);
bool may_hold_certificates(reflect::ConstRef example);  // of the type Certificate<T>
bool may_hold_signature_lists(reflect::ConstRef example);
bool may_hold_coin_shares(reflect::ConstRef example);

}  // namespace parley::tcp
