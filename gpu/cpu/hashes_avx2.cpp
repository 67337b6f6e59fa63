// Hashes with AVX2.
#include <immintrin.h>

#include "gpu/cpu/vector_hashes.hpp"

namespace parley::gpu::cpu {

using Four = Lanes<std::uint64_t, 4>;

// Rotations by whole bytes are one shuffle; found in place of the general one by its argument.
inline Four rotated_right_64(const Four& x, int by) {
  const auto bytes = [&](__m256i order) { return Four{Four::Vector(_mm256_shuffle_epi8(__m256i(x.v), order))}; };
  switch (by) {
    case 32:
      return {Four::Vector(_mm256_shuffle_epi32(__m256i(x.v), 0xb1))};
    case 24:
      return bytes(_mm256_setr_epi8(3, 4, 5, 6, 7, 0, 1, 2, 11, 12, 13, 14, 15, 8, 9, 10, 3, 4, 5, 6, 7, 0, 1, 2, 11,
                                    12, 13, 14, 15, 8, 9, 10));
    case 16:
      return bytes(_mm256_setr_epi8(2, 3, 4, 5, 6, 7, 0, 1, 10, 11, 12, 13, 14, 15, 8, 9, 2, 3, 4, 5, 6, 7, 0, 1, 10,
                                    11, 12, 13, 14, 15, 8, 9));
    case 63:
      return x + x + (x >> 63);
    default:
      return x >> by | x << (64 - by);
  }
}

HashLanes hash_with_avx2(Hash hash) {
  return vector_hash<256>(hash);
}

}  // namespace parley::gpu::cpu
