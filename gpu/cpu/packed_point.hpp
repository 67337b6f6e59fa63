// Curve arithmetic with four field elements side by side. All functions require that the processor has AVX2.
#pragma once

#include "gpu/arith/edwards.hpp"

namespace parley::gpu::cpu {

using Quad [[gnu::vector_size(32)]] = std::uint64_t;
inline constexpr std::size_t kHalfLimbs = 10;

struct alignas(32) QuadField {
  Quad limb[kHalfLimbs];
};

// Replaces each of the four values by its power_p58(). REQUIRES: they are products.
void power_p58_avx2(Field51* four);

// The four coordinates of one point share a QuadField, so an addition or a doubling takes two products (Hisil, Wong,
// Carter, Dawson 2008, the formulas for four processors).
struct PackedCurve {
  using Sum = QuadField;      // x, y, z, t
  using Summand = QuadField;  // y - x, y + x, 2 z, 2 d t

  // REQUIRES: the coordinates are products or decoded values.
  static Sum from_point(const Point<Field51>& point);
  static Point<Field51> point_of(const Sum& sum);
  static void make_summand(Summand& summand, const Sum& sum);
  static void add_to(Sum& sum, const Summand& summand, bool minus);
  static void add_to(Sum& sum, const AffineCached<Field51>& entry, bool minus);
  static void double_times(Sum& sum, int times);
};

}  // namespace parley::gpu::cpu
