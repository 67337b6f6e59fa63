// The digest of one message. Lanes do not help it, so it comes from OpenSSL, or for BLAKE2b from libsodium.
#pragma once

#include <span>

#include "gpu/batch_types.hpp"

namespace parley::gpu::cpu {

// Of `head` and then `rest`. Writes digest_bytes(hash) bytes.
void lone_digest(Hash hash, std::span<const std::uint8_t> head, std::span<const std::uint8_t> rest,
                 std::uint8_t* digest);

// Until this is called, libsodium uses its portable code.
void select_sodium_kernels();

}  // namespace parley::gpu::cpu
