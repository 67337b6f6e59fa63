#include "net/tcp/random_seed.hpp"

#include <sodium.h>
#include <utility>

#include "net/tcp/noise_primitives.hpp"
#include "support/contained_step.hpp"

namespace parley::tcp {

std::uint64_t random_seed() {
  initialise_crypto();
  std::uint64_t seed = 0;
  while (seed == 0) randombytes_buf(&seed, sizeof seed);
  return seed;
}

// A handler's own calls of the generator are recorded among its choices. This one is a choice already.
std::uint64_t random_below(std::uint64_t bound) {
  const bool was_in_handler = std::exchange(is_in_handler(), false);
  initialise_crypto();
  const std::uint64_t biased = (0 - bound) % bound;
  std::uint64_t word = 0;
  do randombytes_buf(&word, sizeof word);
  while (word < biased);
  is_in_handler() = was_in_handler;
  return word % bound;
}

}  // namespace parley::tcp
