// The name of a value, such as a block, by its content.
#pragma once

#include "protocols/core/codec.hpp"
#include "protocols/core/crypto.hpp"

namespace parley {

// SHA-256 of the canonical encoding. Signatures count by their signers, so a real run replays with the same digests.
// All zero: of no value, as for the parent of the first block. T may be incomplete, so it can hold its own digest type.
template <class T>
struct DigestOf {
  using DigestedType = T;

  std::array<std::uint8_t, 32> bytes{};

  static DigestOf from(const T& value) {
    const Bytes encoded = encode(symbolic(value));
    return {crypto::sha256({reinterpret_cast<const char*>(encoded.data()), encoded.size()}).bytes};
  }
  friend auto operator<=>(const DigestOf&, const DigestOf&) = default;  // NOLINT(modernize-use-nullptr)
};

}  // namespace parley
