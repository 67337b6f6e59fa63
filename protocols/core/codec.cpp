// The parts of the encoder that are too large to inline into every field.
#include "protocols/core/codec.hpp"

namespace parley::codec_detail {

void Encoder::long_number(std::uint64_t value) {
  std::array<std::byte, 10> digits{};
  std::size_t count = 0;
  for (; value >= 0x80; value >>= 7) digits[count++] = static_cast<std::byte>(value | 0x80);
  digits[count++] = static_cast<std::byte>(value);
  out_.insert(out_.end(), digits.data(), digits.data() + count);
}

void Encoder::bytes(const void* data, std::size_t size) {
  number(size);
  out_.insert(out_.end(), static_cast<const std::byte*>(data), static_cast<const std::byte*>(data) + size);
}

void Encoder::byte_array(std::span<const std::uint8_t> values) {
  const std::span<const std::byte> raw = std::as_bytes(values);
  out_.insert(out_.end(), raw.begin(), raw.end());
}

void Encoder::process_set(const ProcessSet& set) {
  number(set.word_count());
  for (std::size_t index = 0; index < set.word_count(); ++index) {
    std::array<std::byte, 8> word{};
    for (std::size_t at = 0; at < word.size(); ++at) word[at] = static_cast<std::byte>(set.word(index) >> (8 * at));
    out_.insert(out_.end(), word.begin(), word.end());
  }
}

}  // namespace parley::codec_detail
