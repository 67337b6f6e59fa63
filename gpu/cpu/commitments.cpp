#include "gpu/arith/ristretto.hpp"
#include "gpu/cpu/kernels.hpp"

namespace parley::gpu::cpu {

void run([[maybe_unused]] const Context& context, const CommitBatch& batch, std::size_t first, std::size_t last) {
  const std::size_t arity = batch.arity();
  for (std::size_t i = first; i < last; ++i)
    batch.commitments[i] = encode_ristretto(fixed_sum(&batch.values[i * arity], batch.table.data(), arity));
}

}  // namespace parley::gpu::cpu
