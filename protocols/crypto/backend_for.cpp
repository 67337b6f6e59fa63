#include "protocols/crypto/backend_for.hpp"

#include "gpu/dispatcher.hpp"

namespace parley::crypto {

std::shared_ptr<gpu::Backend> backend_for(std::size_t bytes) {
  constexpr std::size_t kWorthAsking = std::size_t{1} << 18;
  if (bytes < kWorthAsking || !gpu::cuda_absence().empty()) return gpu::make_inline_backend();
  static const std::shared_ptr<gpu::Backend> dispatcher = gpu::make_dispatcher(1);
  return dispatcher;
}

}  // namespace parley::crypto
