// AVX2 multiplies 32 by 32 bits, so each limb of Field51 is split into 26 and 25 bits. Only for *_avx2.cpp.
//
// A value's excess is the factor by which its limbs may exceed those widths. It is just above 1 for a product. A sum
// adds the excesses, and a difference adds 2. A table entry has 1 in its even limbs and up to 5 in its odd ones.
#pragma once

#include <immintrin.h>

#include "gpu/arith/unrolled.hpp"
#include "gpu/cpu/packed_point.hpp"

namespace parley::gpu::cpu {

constexpr unsigned limb_width(std::size_t index) {
  return index % 2 == 0 ? 26 : 25;
}

constexpr std::uint64_t limb_mask(std::size_t index) {
  return (std::uint64_t{1} << limb_width(index)) - 1;
}

constexpr std::uint64_t twice_p(std::size_t index) {
  return 2 * (limb_mask(index) - (index == 0 ? 18 : 0));
}

template <class Limb>
QuadField limb_by_limb(const Limb& limb) {
  return {{limb(0), limb(1), limb(2), limb(3), limb(4), limb(5), limb(6), limb(7), limb(8), limb(9)}};
}

inline Quad low_product(Quad a, Quad b) {
  return reinterpret_cast<Quad>(_mm256_mul_epu32(reinterpret_cast<__m256i>(a), reinterpret_cast<__m256i>(b)));
}

inline void carry_columns(Quad* column) {
  const auto carry = [&](std::size_t i) {
    const Quad over = column[i] >> limb_width(i);
    column[i] &= limb_mask(i);
    column[(i + 1) % kHalfLimbs] += i + 1 < kHalfLimbs ? over : over + (over << 1) + (over << 4);
  };
  unrolled<kHalfLimbs / 2 + 1>([&](auto i) {  // two chains, for half the latency
    carry(i);
    carry((i + kHalfLimbs / 2) % kHalfLimbs);
  });
}

// REQUIRES: the excess of b is below 3.3, or 6.6 in odd limbs, so that 19 b has 32 bits; and the two excesses multiply
// to less than 32, so that a column has 64.
[[gnu::flatten, gnu::noinline]] inline void multiply_quads(QuadField& out, const QuadField& a, const QuadField& b) {
  Quad wrapped[kHalfLimbs];  // 2^255 is 19
  Quad column[kHalfLimbs]{};
  unrolled<kHalfLimbs>([&](auto j) { wrapped[j] = low_product(b.limb[j], Quad{} + 19); });
  unrolled<kHalfLimbs>([&](auto i) {
    const Quad once = a.limb[i];
    const Quad twice = once + once;  // two odd limbs meet one bit above their column
    unrolled<kHalfLimbs>([&](auto j) {
      Quad sum = column[(i + j) % kHalfLimbs];
      sum += low_product(i % 2 == 1 && j % 2 == 1 ? twice : once, i + j < kHalfLimbs ? b.limb[j] : wrapped[j]);
      asm volatile("" : "+x"(sum));  // or the compiler makes all hundred products first, and spills them
      column[(i + j) % kHalfLimbs] = sum;
    });
  });
  carry_columns(column);
  unrolled<kHalfLimbs>([&](auto i) { out.limb[i] = column[i]; });
}

// REQUIRES: a is a product.
[[gnu::flatten, gnu::noinline]] inline void square_quads(QuadField& a) {
  Quad column[kHalfLimbs]{};
  unrolled<kHalfLimbs>([&](auto j) {
    const Quad plain = a.limb[j];
    const Quad wrapped = low_product(plain, Quad{} + 19);
    unrolled<decltype(j)::value + 1>([&](auto i) {
      const int doublings = (i != j ? 1 : 0) + (i % 2 == 1 && j % 2 == 1 ? 1 : 0);
      Quad sum = column[(i + j) % kHalfLimbs];
      sum += low_product(a.limb[i], (i + j < kHalfLimbs ? plain : wrapped) << doublings);
      asm volatile("" : "+x"(sum));
      column[(i + j) % kHalfLimbs] = sum;
    });
  });
  carry_columns(column);
  unrolled<kHalfLimbs>([&](auto i) { a.limb[i] = column[i]; });
}

[[gnu::flatten]] inline void load_quads(QuadField& out, const Field51* const* of) {
  unrolled<kHalfLimbs / 2>([&](auto i) {
    const Quad whole{of[0]->limb[i], of[1]->limb[i], of[2]->limb[i], of[3]->limb[i]};
    out.limb[2 * i] = whole & limb_mask(0);
    out.limb[2 * i + 1] = whole >> limb_width(0);
  });
}

inline void store_quad_lane(Field51& out, const QuadField& value, std::size_t lane) {
  for (std::size_t i = 0; i < kHalfLimbs / 2; ++i)
    out.limb[i] = value.limb[2 * i][lane] + (value.limb[2 * i + 1][lane] << limb_width(0));
}

}  // namespace parley::gpu::cpu
