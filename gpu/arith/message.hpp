// What a hash reads: a message as words, with the padding of FIPS 180-4, sections 5.1.1 and 5.1.2, behind it.
#pragma once

#include "gpu/arith/bytes.hpp"
#include "gpu/arith/unrolled.hpp"

namespace parley::gpu {

// Bytes in memory. Any type with these members can be hashed.
struct Message {
  const std::uint8_t* data = nullptr;
  std::size_t length = 0;

  constexpr std::size_t size() const { return length; }
  constexpr std::uint8_t byte(std::size_t at) const { return data[at]; }
  // REQUIRES: at + sizeof(Word) <= size().
  template <class Word>
  constexpr Word big(std::size_t at) const {
    return load_big<Word>(data + at);
  }
};

// The same for devices, which load a word only where it is aligned: the message begins `skipped` bytes (0 to 3) into
// the first of some little-endian words. REQUIRES: kSlackBytes behind its end can be read, whatever they hold.
struct WordMessage {
  static constexpr std::size_t kSlackBytes = 256;  // all padding of any hash, and a word

  const std::uint32_t* words = nullptr;
  unsigned skipped = 0;
  std::size_t length = 0;

  constexpr std::size_t size() const { return length; }
  // REQUIRES: at is a multiple of 4.
  template <class Word>
  constexpr Word big(std::size_t at) const {
    const std::uint64_t second = sizeof(Word) == 8 ? little(at / 4 + 1) : 0;
    return static_cast<Word>(swapped(second << 32 | little(at / 4)) >> (64 - 8 * sizeof(Word)));
  }
  constexpr std::uint32_t little(std::size_t word) const {
    return static_cast<std::uint32_t>((std::uint64_t{words[word + 1]} << 32 | words[word]) >> (8 * skipped));
  }
};

// Two nodes of a tree behind a byte that tells inner nodes from leaves (RFC 6962, section 2.1).
struct Pair {
  std::uint8_t prefix = 0;
  Bytes32 left{};
  Bytes32 right{};

  constexpr std::size_t size() const { return 65; }
  constexpr std::uint8_t byte(std::size_t at) const {
    if (at == 0) return prefix;
    return at <= 32 ? left[at - 1] : right[at - 33];
  }
  template <class Word>
  constexpr Word big(std::size_t at) const {
    Word word = 0;
    for (std::size_t i = 0; i < sizeof(Word); ++i) word = static_cast<Word>(word << 8) | byte(at + i);
    return word;
  }
};

// What an Ed25519 signature signs: R, A, M (RFC 8032, section 5.1.7), as bytes received.
struct Challenge {
  Bytes32 r{};
  Bytes32 a{};
  Message message;

  constexpr std::size_t size() const { return 64 + message.length; }
  constexpr std::uint8_t byte(std::size_t at) const {
    if (at < 32) return r[at];
    return at < 64 ? a[at - 32] : message.byte(at - 64);
  }
  // REQUIRES: at is a multiple of sizeof(Word), at most 32.
  template <class Word>
  constexpr Word big(std::size_t at) const {
    if (at < 32) return load_big<Word>(r.data() + at);
    return at < 64 ? load_big<Word>(a.data() + (at - 32)) : message.big<Word>(at - 64);
  }
};

// The big-endian word at byte `at` of: message, the byte `marker`, zeros.
template <class Word, class Source>
constexpr Word padded_word(const Source& source, std::size_t at, std::uint8_t marker) {
  if (at + sizeof(Word) <= source.size()) return source.template big<Word>(at);
  if (at > source.size()) return 0;
  Word word = 0;
  for (std::size_t i = at; i < at + sizeof(Word); ++i) {
    const unsigned byte = i < source.size() ? source.byte(i) : (i == source.size() ? marker : 0U);
    word = static_cast<Word>(word << 8) | static_cast<Word>(byte);
  }
  return word;
}

// The 16 words of a block of the same.
template <class Word, class Source>
constexpr std::array<Word, 16> padded_block(const Source& source, std::size_t block, std::uint8_t marker) {
  std::array<Word, 16> words{};
  unrolled<16>([&](auto index) __attribute__((always_inline)) {
    constexpr std::size_t i = index;
    words[i] = padded_word<Word>(source, (16 * block + i) * sizeof(Word), marker);
  });
  return words;
}

// By whole words, each loaded once; only a block that the message does not fill asks where it ends.
template <class Word>
constexpr std::array<Word, 16> padded_block(const WordMessage& source, std::size_t block, std::uint8_t marker) {
  constexpr std::size_t kBytes = 16 * sizeof(Word);
  const WordMessage rest{source.words + block * kBytes / 4, source.skipped, kBytes};
  std::array<Word, 16> words{};
  unrolled<16>([&](auto index) __attribute__((always_inline)) {
    constexpr std::size_t i = index;
    words[i] = rest.big<Word>(i * sizeof(Word));
  });
  if ((block + 1) * kBytes <= source.size()) return words;
  const auto left = static_cast<int>(source.size() - block * kBytes);  // below 0 in a block of padding alone
  unrolled<16>([&](auto index) __attribute__((always_inline)) {
    constexpr std::size_t i = index;
    constexpr int kBits = 8 * sizeof(Word);
    const int bits = 8 * left - kBits * static_cast<int>(i);  // of the message in this word and behind it
    if (bits >= kBits) return;
    words[i] = bits < 0 ? 0 : (words[i] & ~(~Word{0} >> bits)) | Word{marker} << (kBits - 8 - bits);
  });
  return words;
}

}  // namespace parley::gpu
