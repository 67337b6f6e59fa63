// ProtocolTable::seal_altered of a hosted protocol.
#pragma once

#include "protocols/core/erased.hpp"

namespace parley::hosted {

void seal_hosted(const void* config, void* message, EffectSink& sink);

}  // namespace parley::hosted
