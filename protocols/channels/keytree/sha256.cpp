#include "protocols/channels/keytree/sha256.hpp"

#include <algorithm>

#include "protocols/core/authentication.hpp"
#include "protocols/core/crypto.hpp"

namespace parley::keytree {

Sha256& Sha256::add(std::span<const std::uint8_t> bytes) {
  parts_.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  return *this;
}

Sha256& Sha256::add(std::string_view text) {
  parts_ += text;
  return *this;
}

Digest Sha256::finish() {
  return crypto::sha256(parts_).bytes;
}

Digest sha256(std::span<const std::uint8_t> bytes) {
  return Sha256().add(bytes).finish();
}
Digest sha256(std::string_view text) {
  return Sha256().add(text).finish();
}

Digest hmac_sha256(std::span<const std::uint8_t> key, std::initializer_list<std::span<const std::uint8_t>> parts) {
  std::string message;
  for (const std::span<const std::uint8_t> part : parts) message += chars_of(part);
  return crypto::hmac_sha256(std::string(chars_of(key)), message).bytes;
}

Bytes hkdf_sha256(std::span<const std::uint8_t> ikm, std::span<const std::uint8_t> salt,
                  std::span<const std::uint8_t> info, std::size_t length) {
  const Digest key = hmac_sha256(salt, {ikm});
  Bytes out;
  Digest block{};
  std::size_t previous = 0;
  for (std::uint8_t counter = 1; out.size() < length; ++counter) {
    const std::span<const std::uint8_t> count(&counter, 1);
    block = hmac_sha256(key, {std::span<const std::uint8_t>(block.data(), previous), info, count});
    previous = block.size();
    out.insert(out.end(), block.begin(),
               block.begin() + static_cast<std::ptrdiff_t>(std::min(length - out.size(), previous)));
  }
  return out;
}

}  // namespace parley::keytree
