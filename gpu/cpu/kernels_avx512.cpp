// Hashes and masks with AVX-512 (F and BW). It rotates, and combines three operands, in one instruction, which
// compilers find by themselves.
#include "gpu/cpu/vector_hashes.hpp"
#include "gpu/cpu/vector_masks.hpp"

namespace parley::gpu::cpu {

HashLanes hash_with_avx512(Hash hash) {
  return vector_hash<512>(hash);
}

std::size_t add_masks_avx512(const MaskBatch& batch, std::size_t first, std::size_t last) {
  return add_vector_masks<512>(batch, first, last);
}

}  // namespace parley::gpu::cpu
