#include "protocols/broadcast/payload.hpp"

#include <bit>
#include <cstring>

#include "protocols/core/random.hpp"

namespace parley::broadcast {

std::uint64_t fingerprint(const Digest& payload) {
  std::uint64_t word = 0;
  for (std::size_t index = 0; index < 8; ++index) word = (word << 8) | payload.bytes[index];
  return word;
}

std::string payload_of(ProcessId sender, std::uint64_t sequence, std::uint64_t bytes, std::uint64_t edition) {
  std::string payload((bytes + 7) / 8 * 8, '\0');
  Rng content = Rng::stream(sender.value, sequence);
  for (char *at = payload.data(), *end = at + payload.size(); at != end; at += 8) {
    std::uint64_t word = content.next() ^ edition;
    if constexpr (std::endian::native == std::endian::big) word = __builtin_bswap64(word);
    std::memcpy(at, &word, sizeof word);
  }
  payload.resize(bytes);
  return payload;
}

}  // namespace parley::broadcast
