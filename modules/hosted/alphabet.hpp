// The messages that a hosted program lists for the adversary of `explore`.
#pragma once

#include "protocols/core/enumerate.hpp"

namespace parley::hosted {

void list_alphabet(const void* config, const Domain& domain, FunctionRef<void(void*)> take);

}  // namespace parley::hosted
