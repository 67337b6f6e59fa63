// The protocol table whose functions call the hosted program.
#pragma once

#include "experiment/modules/module.hpp"

namespace parley::hosted {

// REQUIRES: start_host() has returned.
const cli::ProtocolModule& build_module();

}  // namespace parley::hosted
