#include "gpu/secrecy.hpp"

#include <sodium.h>

#include "gpu/arith/field_ops.hpp"
#include "gpu/cpu/lone_digest.hpp"

namespace parley::gpu {

namespace {

static_assert(std::tuple_size_v<Nonce> == crypto_aead_chacha20poly1305_ietf_NPUBBYTES);

Nonce nonce_of(std::uint64_t number) {
  Nonce nonce{};
  store_little(nonce.data() + 4, number);
  return nonce;
}

const std::uint8_t* raw(std::string_view text) {
  return reinterpret_cast<const std::uint8_t*>(text.data());
}

}  // namespace

// The Edwards curve's table beats libsodium's fastest ladder. The map u = (1 + y) / (1 - y) sees only the public point.
Bytes32 x25519_public(const Bytes32& secret) {
  Bytes32 point{};
  if (crypto_scalarmult_ed25519_base(point.data(), secret.data()) != 0) {  // it refuses a secret of zeros
    crypto_scalarmult_base(point.data(), secret.data());
    return point;
  }
  const Field51 y = Field51::from_bytes(point);
  return ((Field51::one() + y) * inverse(Field51::one() - y)).to_bytes();
}

std::optional<Bytes32> x25519(const Bytes32& secret, const Bytes32& point) {
  cpu::select_sodium_kernels();
  Bytes32 shared{};
  if (crypto_scalarmult(shared.data(), secret.data(), point.data()) != 0) return std::nullopt;
  return shared;
}

Bytes32 hmac_sha256(const std::string& key, const std::string& message) {
  crypto_auth_hmacsha256_state state;
  crypto_auth_hmacsha256_init(&state, raw(key), key.size());
  crypto_auth_hmacsha256_update(&state, raw(message), message.size());
  Bytes32 tag{};
  crypto_auth_hmacsha256_final(&state, tag.data());
  return tag;
}

std::string seal(const Bytes32& key, const Nonce& nonce, std::string_view associated, std::string_view plain) {
  std::string sealed(plain.size() + crypto_aead_chacha20poly1305_ietf_ABYTES, '\0');
  crypto_aead_chacha20poly1305_ietf_encrypt(reinterpret_cast<std::uint8_t*>(sealed.data()), nullptr, raw(plain),
                                            plain.size(), raw(associated), associated.size(), nullptr, nonce.data(),
                                            key.data());
  return sealed;
}

std::optional<std::string> unseal(const Bytes32& key, const Nonce& nonce, std::string_view associated,
                                  std::string_view sealed) {
  if (sealed.size() < crypto_aead_chacha20poly1305_ietf_ABYTES) return std::nullopt;
  std::string plain(sealed.size() - crypto_aead_chacha20poly1305_ietf_ABYTES, '\0');
  const int status = crypto_aead_chacha20poly1305_ietf_decrypt(reinterpret_cast<std::uint8_t*>(plain.data()), nullptr,
                                                               nullptr, raw(sealed), sealed.size(), raw(associated),
                                                               associated.size(), nonce.data(), key.data());
  return status == 0 ? std::optional(std::move(plain)) : std::nullopt;
}

std::string seal(const Bytes32& key, std::uint64_t number, std::string_view plain) {
  return seal(key, nonce_of(number), {}, plain);
}

std::optional<std::string> unseal(const Bytes32& key, std::uint64_t number, std::string_view sealed) {
  return unseal(key, nonce_of(number), {}, sealed);
}

}  // namespace parley::gpu
