// Seeds that differ from run to run, for what nobody wants to repeat.
#pragma once

#include <cstdint>

namespace parley::tcp {

// From the system; never 0. Thread-safe.
std::uint64_t random_seed();

// Uniform in [0, bound), from the system's generator, so fit for secrets. REQUIRES: bound > 0.
std::uint64_t random_below(std::uint64_t bound);

}  // namespace parley::tcp
