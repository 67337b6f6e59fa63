// Masks with AVX2.
#include <immintrin.h>

#include "gpu/cpu/vector_masks.hpp"

namespace parley::gpu::cpu {

using Eight = Lanes<std::uint32_t, 8>;

// Rotations by whole bytes are one shuffle; found in place of the general one by its argument.
inline Eight rotated_left(const Eight& x, int by) {
  const auto bytes = [&](__m256i order) { return Eight{Eight::Vector(_mm256_shuffle_epi8(__m256i(x.v), order))}; };
  switch (by) {
    case 16:
      return bytes(_mm256_setr_epi8(2, 3, 0, 1, 6, 7, 4, 5, 10, 11, 8, 9, 14, 15, 12, 13, 2, 3, 0, 1, 6, 7, 4, 5, 10,
                                    11, 8, 9, 14, 15, 12, 13));
    case 8:
      return bytes(_mm256_setr_epi8(3, 0, 1, 2, 7, 4, 5, 6, 11, 8, 9, 10, 15, 12, 13, 14, 3, 0, 1, 2, 7, 4, 5, 6, 11, 8,
                                    9, 10, 15, 12, 13, 14));
    default:
      return x << by | x >> (32 - by);
  }
}

std::size_t add_masks_avx2(const MaskBatch& batch, std::size_t first, std::size_t last) {
  return add_vector_masks<256>(batch, first, last);
}

}  // namespace parley::gpu::cpu
