// Hashes of as many messages as a vector register has lanes, from the same compressions that devices run. Only for
// sources that are compiled for one instruction set; flattened, so that these share no function with other sources.
#pragma once

#include "gpu/arith/blake2b.hpp"
#include "gpu/arith/sha256.hpp"
#include "gpu/arith/sha512.hpp"
#include "gpu/cpu/hash_lanes.hpp"
#include "gpu/cpu/lanes.hpp"

namespace parley::gpu::cpu {

// Word i of all lanes' blocks, for i = 0 .. 15. `block_of(lane)` says where a block lies.
template <class Word, std::endian Order, class BlockOf>
std::array<Word, 16> words_of(const BlockOf& block_of) {
  std::array<Word, 16> words;
  for (std::size_t first = 0; first < 16; first += Word::kLanes) {
    for (std::size_t lane = 0; lane < Word::kLanes; ++lane) {
      const Word row = Word::load(block_of(lane) + first / Word::kLanes * sizeof(Word));
      words[first + lane] = Order == std::endian::big ? with_bytes_swapped(row) : row;
    }
    transpose(words.data() + first);
  }
  return words;
}

// SHA-256 of words of 32 bits, SHA-512 of those of 64.
template <class Integer, std::size_t N>
[[gnu::flatten]] void sha2_lanes(const Message* messages, std::uint8_t* const* digests) {
  using Word = Lanes<Integer, N>;
  using Padded = PaddedMessage<16 * sizeof(Integer), 2 * sizeof(Integer)>;
  std::array<Padded, N> padded;
  for (std::size_t lane = 0; lane < N; ++lane) padded[lane] = Padded(messages[lane]);
  const auto words = [&](std::size_t block) {
    return words_of<Word, std::endian::big>([&](std::size_t lane) { return padded[lane].block(block); });
  };
  std::array<Word, 8> state;
  if constexpr (sizeof(Integer) == 4) {
    state = spread<N>(sha256_start());
    for (std::size_t block = 0; block < padded[0].blocks(); ++block) sha256_compress(state, words(block));
  } else {
    state = spread<N>(sha512_start());
    for (std::size_t block = 0; block < padded[0].blocks(); ++block) sha512_compress(state, words(block));
  }
  for (Word& word : state) word = with_bytes_swapped(word);
  for (std::size_t lane = 0; lane < N; ++lane) store_lane<8>(state, lane, digests[lane]);
}

// Zeros behind the message; lengths may differ in the last block, which is all that counts need to know.
template <std::size_t N>
[[gnu::flatten]] void blake2b_lanes(const Message* messages, std::uint8_t* const* digests) {
  using Word = Lanes<std::uint64_t, N>;
  const std::size_t blocks = blake2b_blocks(messages[0].length);
  std::array<std::array<std::uint8_t, 128>, N> tails{};
  Word last_count;
  for (std::size_t lane = 0; lane < N; ++lane) {
    const std::size_t begin = 128 * (blocks - 1);
    if (messages[lane].length > begin)
      std::memcpy(tails[lane].data(), messages[lane].data + begin, messages[lane].length - begin);
    last_count.v[lane] = messages[lane].length;
  }
  std::array<Word, 8> state = spread<N>(blake2b_start(32));
  for (std::size_t block = 0; block < blocks; ++block) {
    const bool last = block + 1 == blocks;
    const auto at = [&](std::size_t lane) { return last ? tails[lane].data() : messages[lane].data + 128 * block; };
    const Word count = last ? last_count : Word{} + std::uint64_t{128 * (block + 1)};
    blake2b_compress(state, words_of<Word, std::endian::little>(at), count, last ? ~std::uint64_t{0} : 0);
  }
  for (std::size_t lane = 0; lane < N; ++lane) store_lane<4>(state, lane, digests[lane]);
}

template <std::size_t RegisterBits>
HashLanes vector_hash(Hash hash) {
  constexpr std::size_t kLanes = RegisterBits / 64;
  if (hash == Hash::kSha256) return {2 * kLanes, sha2_lanes<std::uint32_t, 2 * kLanes>};
  return {kLanes, hash == Hash::kSha512 ? sha2_lanes<std::uint64_t, kLanes> : blake2b_lanes<kLanes>};
}

}  // namespace parley::gpu::cpu
