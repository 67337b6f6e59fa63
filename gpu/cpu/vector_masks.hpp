// N blocks of ChaCha20 at a time, a block a lane, turned into stream order and added. Only for sources that are
// compiled for one instruction set; flattened, so that these share no function with other sources.
#pragma once

#include "gpu/cpu/lanes.hpp"
#include "gpu/cpu/masks.hpp"

namespace parley::gpu::cpu {

template <std::size_t N>
std::array<Lanes<std::uint32_t, N>, 16> keystream_lanes(const Mask& mask, std::uint64_t block) {
  auto start = spread<N>(chacha20_state(mask.key, block, mask.nonce));
  for (std::size_t lane = 0; lane < N; ++lane) {
    start[12].v[lane] = static_cast<std::uint32_t>(block + lane);
    start[13].v[lane] = static_cast<std::uint32_t>((block + lane) >> 32);
  }
  return chacha20_block(start);
}

template <class G, std::size_t N>
void add_blocks(const Mask& mask, std::uint64_t block, std::uint64_t* sum) {
  using Elements = Lanes<std::uint64_t, N / 2>;
  auto words = keystream_lanes<N>(mask, block);
  const bool subtract = mask.subtract;
  for (std::size_t first = 0; first < 16; first += N) {
    transpose(words.data() + first);
    for (std::size_t lane = 0; lane < N; ++lane) {
      std::uint64_t* const place = sum + kElementsPerBlock * lane + first / 2;
      const Elements before = Elements::load(place);
      const Elements elements = G::from_word(Elements::load(&words[first + lane]));
      (subtract ? G::subtract(before, elements) : G::add(before, elements)).store(place);
    }
  }
}

template <class G, std::size_t N>
[[gnu::flatten]] std::size_t add_whole_groups(const MaskBatch& batch, std::size_t first, std::size_t last) {
  for (; first + N * kElementsPerBlock <= last; first += N * kElementsPerBlock)
    for (const Mask& mask : batch.masks) add_blocks<G, N>(mask, first / kElementsPerBlock, batch.sum.data() + first);
  return first;
}

template <std::size_t RegisterBits>
std::size_t add_vector_masks(const MaskBatch& batch, std::size_t first, std::size_t last) {
  constexpr std::size_t kLanes = RegisterBits / 32;
  switch (batch.group) {
    case Group::kModulo64:
      return add_whole_groups<Modulo64, kLanes>(batch, first, last);
    case Group::kModulo61:
      return add_whole_groups<Modulo61, kLanes>(batch, first, last);
    case Group::kModulo32:
      break;
  }
  return add_whole_groups<Modulo32, kLanes>(batch, first, last);
}

}  // namespace parley::gpu::cpu
