// How a real node tells its protocol that the log it recovered from is a copy, and so may be outdated. The news is
// among the choices of the first step, which is how a trace repeats it.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/choices.hpp"

namespace parley {

// Begins the tape, and is followed by a random number. A drawn word equals it once in 2^64.
inline constexpr std::uint64_t kCopiedLogLabel = 0xc091'ed10'6a3f'52b7;

// That number, which names this copy. Nothing if the log is the original. REQUIRES: no choice was made in this step.
inline std::optional<std::uint64_t> copied_log(Choices& choices) {
  return choices.recall(kCopiedLogLabel);
}

}  // namespace parley
