#include "gpu/cpu/lone_digest.hpp"

#include <openssl/sha.h>
#include <sodium.h>

namespace parley::gpu::cpu {

void select_sodium_kernels() {
  [[maybe_unused]] static const int status = sodium_init();  // the portable code gives the same bytes
}

void lone_digest(Hash hash, std::span<const std::uint8_t> head, std::span<const std::uint8_t> rest,
                 std::uint8_t* digest) {
  const auto absorb = [&](auto& state, const auto& update) {
    if (!head.empty()) update(&state, head.data(), head.size());
    if (!rest.empty()) update(&state, rest.data(), rest.size());
  };
  if (hash == Hash::kBlake2b256) {
    select_sodium_kernels();
    crypto_generichash_state state;
    crypto_generichash_init(&state, nullptr, 0, digest_bytes(hash));
    absorb(state, crypto_generichash_update);
    crypto_generichash_final(&state, digest, digest_bytes(hash));
    return;
  }
  // Unlike EVP, these functions take no lock, allocate nothing and read no configuration.
  if (hash == Hash::kSha256) {
    SHA256_CTX state;
    SHA256_Init(&state);
    absorb(state, SHA256_Update);
    SHA256_Final(digest, &state);
  } else {
    SHA512_CTX state;
    SHA512_Init(&state);
    absorb(state, SHA512_Update);
    SHA512_Final(digest, &state);
  }
}

}  // namespace parley::gpu::cpu
