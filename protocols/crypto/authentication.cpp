#include "protocols/core/authentication.hpp"

#include "gpu/secrecy.hpp"

namespace parley::crypto {

Digest hmac_sha256(const std::string& key, const std::string& message) {
  return {gpu::hmac_sha256(key, message)};
}

std::string aead_encrypt(const AeadKey& key, std::string_view associated, std::string_view plaintext) {
  return gpu::seal(key.key, key.nonce, associated, plaintext);
}

std::optional<std::string> aead_decrypt(const AeadKey& key, std::string_view associated, std::string_view sealed) {
  return gpu::unseal(key.key, key.nonce, associated, sealed);
}

}  // namespace parley::crypto
