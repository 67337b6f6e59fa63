// Message authentication codes, for keys that processes share.
#pragma once

#include "protocols/core/crypto.hpp"

namespace parley::crypto {

// HMAC-SHA-256 (RFC 2104). Unlike a digest, the adversary never learns the result by watching a receiver compute it.
Digest mac(std::string_view key, std::string_view message);

}  // namespace parley::crypto
