// The target of protocols and their experiments: built in, or the user's own in any language.
#pragma once

#include "targets/core/target.hpp"

namespace parley::targets {

extern const TargetType kProtocolTarget;

// The entry point. Throws InputError.
Target open_protocol(Command command);

}  // namespace parley::targets
