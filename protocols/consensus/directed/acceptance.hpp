// When a signature chain counts. The protocol directed_consensus and the study's model of it both use this rule.
#pragma once

#include <cstdint>

namespace parley::directed {

// In round r a chain needs r distinct signers, as in Dolev and Strong (1983): with its own signature added, the
// receiver can then pass it on in round r + 1.
constexpr bool has_enough_signers(std::uint32_t signers, std::uint32_t round) {
  return signers >= round;
}

}  // namespace parley::directed
