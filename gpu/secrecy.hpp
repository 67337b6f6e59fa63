// What has no batches: keys that two agree on, and sealed texts. From libsodium, constant-time; what they return is
// the caller's to wipe.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "gpu/arith/bytes.hpp"

namespace parley::gpu {

// X25519 (RFC 7748). Nothing where `point` is of small order.
Bytes32 x25519_public(const Bytes32& secret);
std::optional<Bytes32> x25519(const Bytes32& secret, const Bytes32& point);

// HMAC-SHA-256 (RFC 2104).
Bytes32 hmac_sha256(const std::string& key, const std::string& message);

// ChaCha20-Poly1305 (RFC 8439): the ciphertext with its tag behind it. REQUIRES: no nonce twice under one key.
using Nonce = std::array<std::uint8_t, 12>;
std::string seal(const Bytes32& key, const Nonce& nonce, std::string_view associated, std::string_view plain);
std::optional<std::string> unseal(const Bytes32& key, const Nonce& nonce, std::string_view associated,
                                  std::string_view sealed);

// The same with the number as nonce, and no associated data.
std::string seal(const Bytes32& key, std::uint64_t number, std::string_view plain);
std::optional<std::string> unseal(const Bytes32& key, std::uint64_t number, std::string_view sealed);

}  // namespace parley::gpu
