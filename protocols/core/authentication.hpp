// Message authentication and authenticated encryption for handlers, computed by libsodium. The rules of crypto.hpp
// apply: these are pure functions, and safe to call from any thread.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/crypto.hpp"

namespace parley::crypto {

// HMAC-SHA-256 (RFC 2104), with a key of any length.
Digest hmac_sha256(const std::string& key, const std::string& message);

// ChaCha20-Poly1305 (RFC 8439). A nonce must not be used for two plaintexts under one key.
struct AeadKey {
  std::array<std::uint8_t, 32> key{};
  std::array<std::uint8_t, 12> nonce{};
};

// Returns the ciphertext followed by its 16-byte tag.
std::string aead_encrypt(const AeadKey& key, std::string_view associated, std::string_view plaintext);
std::optional<std::string> aead_decrypt(const AeadKey& key, std::string_view associated, std::string_view sealed);

}  // namespace parley::crypto
