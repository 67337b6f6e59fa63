// Comparing an accelerator with the CPU before it gets real work.
#pragma once

#include <string>

#include "gpu/backend.hpp"

namespace parley::gpu {

// Runs a small batch through every kernel. Returns what failed or differed first; empty if nothing did.
std::string check_against_cpu(Backend& accelerator);

}  // namespace parley::gpu
