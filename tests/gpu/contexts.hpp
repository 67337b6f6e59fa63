// The instruction sets that the tests try the kernels of the CPU with.
#pragma once

#include <array>

#include "gpu/cpu/kernels.hpp"

namespace parley::gpu {

// With all that the machine has, then without one instruction set after the other.
inline std::array<cpu::Context, 4> contexts() {
  const cpu::Features all = cpu::detect_features();
  return {cpu::Context(all), cpu::Context({.avx2 = all.avx2, .avx512 = all.avx512}), cpu::Context({.avx2 = all.avx2}),
          cpu::Context(cpu::Features{})};
}

}  // namespace parley::gpu
