// Four sums of table entries at once, which is most of the work of verifying under registered keys.
#pragma once

#include "gpu/arith/ed25519.hpp"

namespace parley::gpu::cpu {

inline constexpr std::size_t kSumLanes = 4;

// One term of each sum. REQUIRES: the entries are as to_affine_cached makes them of products, or the identity.
struct LaneTerms {
  std::array<const AffineCached<Field51>*, kSumLanes> entry;
  std::array<bool, kSumLanes> minus;
};

// Writes kSumLanes points. REQUIRES: the processor has AVX2.
void sum_points_avx2(const LaneTerms* terms, std::size_t count, Point<Field51>* sums);

}  // namespace parley::gpu::cpu
