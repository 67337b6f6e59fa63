#include "protocols/core/mac.hpp"

#include "gpu/secrecy.hpp"

namespace parley::crypto {

Digest mac(std::string_view key, std::string_view message) {
  const gpu::Bytes32 tag = gpu::hmac_sha256(std::string(key), std::string(message));
  Digest result;
  std::copy(tag.begin(), tag.end(), result.bytes.begin());
  return result;
}

}  // namespace parley::crypto
