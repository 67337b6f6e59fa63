// What those that serve the outside allow it.
#pragma once

#include <chrono>
#include <cstddef>

namespace parley::store {

struct ServerLimits {
  std::size_t text_bytes = 1024;               // of a key or value, as the cluster's parameters say
  std::size_t connections = 256;               // beyond it see Listener
  std::chrono::milliseconds patience{10'000};  // for an answer of the cluster
  std::chrono::milliseconds request{10'000};   // over HTTP, from the first byte to the last; to take the answer
  std::chrono::seconds idle{300};              // a connection that says nothing for so long is closed
};

// Of a text in JSON: a byte can become six (\u0000).
inline constexpr std::size_t kMostEscaped = 6;

}  // namespace parley::store
