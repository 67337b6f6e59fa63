// verify, explore, attack, simulate and tour on a finite instance of a TLA+ or Quint specification, and replay of its
// runs.
#pragma once

#include "cli/command.hpp"

namespace parley::cli {

int verify_finite(const Command& command, const std::atomic<bool>& stop);

}  // namespace parley::cli
