// Masks with AVX2.
#include <immintrin.h>

#include "gpu/cpu/vector_masks.hpp"

namespace parley::gpu::cpu {

using Eight = Lanes<std::uint32_t, 8>;

// Rotations by whole bytes are one shuffle; found in place of the general one by its argument.
inline Eight rotated_left(const Eight& x, int by) {
  const auto bytes = [&](__m256i order) { return Eight{Eight::Vector(_mm256_shuffle_epi8(__m256i(x.v), order))}; };
  switch (by) {
    case 16:
      return bytes(_mm256_setr_epi8(2, 3, 0, 1, 6, 7, 4, 5, 10, 11, 8, 9, 14, 15, 12, 13, 2, 3, 0, 1, 6, 7, 4, 5, 10,
                                    11, 8, 9, 14, 15, 12, 13));
    case 8:
      return bytes(_mm256_setr_epi8(3, 0, 1, 2, 7, 4, 5, 6, 11, 8, 9, 10, 15, 12, 13, 14, 3, 0, 1, 2, 7, 4, 5, 6, 11, 8,
                                    9, 10, 15, 12, 13, 14));
    default:
      return x << by | x >> (32 - by);
  }
}

namespace {

// A register holds one row of two blocks. Three such pairs fit the 16 registers, which a block in each lane does not.
constexpr std::size_t kBlockPairs = 3;
using BlockRows = Eight[kBlockPairs][4];
using FourWords = Lanes<std::uint64_t, 4>;

// Row i % 4 of pair i / 4. `counters` has those of the first pair in its even words.
Eight initial_row(const Mask& mask, const FourWords& counters, std::size_t i) {
  const std::size_t row = i % 4;
  if (row == 3)
    return {Eight::Vector(__builtin_shufflevector((counters + i / 4 * 2).v, (FourWords{} + mask.nonce).v, 0, 5, 2, 7))};
  const void* bytes = "expand 32-byte k";
  if (row > 0) bytes = &mask.key[16 * (row - 1)];
  return {Eight::Vector(_mm256_broadcastsi128_si256(_mm_loadu_si128(static_cast<const __m128i*>(bytes))))};
}

// Without this, the compiler reorders the steps until they no longer fit the registers.
Eight::Vector in_order(Eight::Vector value) {
  asm volatile("" : "+x"(value));
  return value;
}

// Four quarter rounds of each block. Then all rows turn but the second, which is the last to be ready.
template <int OfFirst, int OfThird>
void round_of_rows(BlockRows& x) {
  const auto step = [&](std::size_t to, std::size_t mixed, int by) {
    unrolled<kBlockPairs>([&](std::size_t pair) {
      x[pair][to] += x[pair][to + 1];
      x[pair][mixed].v = in_order(rotated_left(x[pair][mixed] ^ x[pair][to], by).v);
    });
  };
  step(0, 3, 16);
  step(2, 1, 12);
  step(0, 3, 8);
  step(2, 1, 7);
  unrolled<kBlockPairs>([&](std::size_t pair) {
    x[pair][0].v = in_order(Eight::Vector(_mm256_shuffle_epi32(__m256i(x[pair][0].v), OfFirst)));
    x[pair][3].v = in_order(Eight::Vector(_mm256_shuffle_epi32(__m256i(x[pair][3].v), 0x4e)));
    x[pair][2].v = in_order(Eight::Vector(_mm256_shuffle_epi32(__m256i(x[pair][2].v), OfThird)));
  });
}

// A total is reduced only so far that the next word fits. It stands for G::from_word() of itself.
template <class G>
FourWords with_word(const FourWords& total, const FourWords& word, bool subtract) {
  if constexpr (std::is_same_v<G, Modulo64>) {
    return subtract ? total - word : total + word;
  } else {
    const auto folded = [](const FourWords& value) {  // below 2^61 + 8
      if constexpr (std::is_same_v<G, Modulo61>)
        return (value & G::modulus()) + (value >> 61);
      else
        return (value & 0xffffffffU) + (value >> 32 << 2) + (value >> 32);
    };
    constexpr std::uint64_t kZero = (std::uint64_t{1} << 62) / G::modulus() * G::modulus();
    return subtract ? folded(total) + kZero - folded(word) : folded(total) + folded(word);
  }
}

// Elements in the order of rows: each register has two of a block, and the same two of the next block.
template <class G>
[[gnu::flatten, gnu::noinline]] void add_rows(const Mask& mask, const FourWords& counters, FourWords* totals) {
  BlockRows x;
  unrolled<4 * kBlockPairs>([&](std::size_t i) { x[i / 4][i % 4] = initial_row(mask, counters, i); });
#pragma GCC unroll 10
  for (int round = 0; round < 10; ++round) {
    round_of_rows<0x93, 0x39>(x);
    round_of_rows<0x39, 0x93>(x);
  }
  asm volatile("" ::: "memory");  // or the initial rows would keep their registers through the rounds
  const auto add = [&](bool subtract) {
    unrolled<4 * kBlockPairs>([&](std::size_t i) {
      const Eight words = x[i / 4][i % 4] + initial_row(mask, counters, i);
      totals[i] = with_word<G>(totals[i], FourWords::load(&words), subtract);
    });
  };
  mask.subtract ? add(true) : add(false);
}

template <class G>
[[gnu::flatten]] std::size_t sum_by_rows(const MaskBatch& batch, std::size_t first, std::size_t last) {
  constexpr std::size_t kElements = 2 * kBlockPairs * kElementsPerBlock;
  FourWords totals[4 * kBlockPairs];
  FourWords counters = FourWords{{0, 0, 1, 0}} + first / kElementsPerBlock;
  for (; first + kElements <= last; first += kElements) {
    const auto* start = reinterpret_cast<const __m128i_u*>(&batch.start[first]);
    auto* sum = reinterpret_cast<__m128i_u*>(&batch.sum[first]);
    unrolled<4 * kBlockPairs>([&](std::size_t i) {
      const std::size_t at = i + i / 4 * 4;
      totals[i].v = FourWords::Vector(_mm256_loadu2_m128i(start + at + 4, start + at));
    });
    for (const Mask& mask : batch.masks) add_rows<G>(mask, counters, totals);
    counters = counters + 2 * kBlockPairs;
    unrolled<4 * kBlockPairs>([&](std::size_t i) {
      const std::size_t at = i + i / 4 * 4;
      _mm256_storeu2_m128i(sum + at + 4, sum + at, __m256i(G::from_word(totals[i]).v));
    });
  }
  return first;
}

}  // namespace

std::size_t sum_masks_avx2(const MaskBatch& batch, std::size_t first, std::size_t last) {
  if (batch.group == Group::kModulo64) return sum_by_rows<Modulo64>(batch, first, last);
  return (batch.group == Group::kModulo61 ? sum_by_rows<Modulo61> : sum_by_rows<Modulo32>)(batch, first, last);
}

std::size_t add_masks_avx2(const MaskBatch& batch, std::size_t first, std::size_t last) {
  return add_vector_masks<256>(batch, first, last);
}

}  // namespace parley::gpu::cpu
