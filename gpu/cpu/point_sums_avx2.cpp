// AVX2 multiplies 32 by 32 bits, so each limb of Field51 is split into 26 and 25 bits. A lane holds one sum.
//
// A value's excess is the factor by which its limbs may exceed those widths. It is just above 1 for a product. A sum
// adds the excesses, and a difference adds 2. A table entry has 1 in its even limbs and up to 5 in its odd ones.
#include <immintrin.h>

#include "gpu/arith/unrolled.hpp"
#include "gpu/cpu/point_sums.hpp"

namespace parley::gpu::cpu {
namespace {

using Quad [[gnu::vector_size(32)]] = std::uint64_t;
constexpr std::size_t kHalfLimbs = 10;

struct QuadField {
  Quad limb[kHalfLimbs];
};

constexpr unsigned limb_width(std::size_t index) {
  return index % 2 == 0 ? 26 : 25;
}

constexpr std::uint64_t limb_mask(std::size_t index) {
  return (std::uint64_t{1} << limb_width(index)) - 1;
}

Quad low_product(Quad a, Quad b) {
  return reinterpret_cast<Quad>(_mm256_mul_epu32(reinterpret_cast<__m256i>(a), reinterpret_cast<__m256i>(b)));
}

// a + b and a - b. The latter adds 2 p. REQUIRES: b is a product.
[[gnu::flatten]] void butterfly(QuadField& sum, QuadField& difference, const QuadField& a, const QuadField& b) {
  unrolled<kHalfLimbs>([&](auto i) {
    const Quad first = a.limb[i];
    const Quad second = b.limb[i];
    sum.limb[i] = first + second;
    difference.limb[i] = first + 2 * (limb_mask(i) - (i == 0 ? 18 : 0)) - second;
  });
}

// REQUIRES: the excess of b is below 3.3, or 6.6 in odd limbs, so that 19 b has 32 bits; and the two excesses multiply
// to less than 32, so that a column has 64.
[[gnu::flatten, gnu::noinline]] void multiply_quads(QuadField& out, const QuadField& a, const QuadField& b) {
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
  const auto carry = [&](std::size_t i) {
    const Quad over = column[i] >> limb_width(i);
    column[i] &= limb_mask(i);
    column[(i + 1) % kHalfLimbs] += i + 1 < kHalfLimbs ? over : over + (over << 1) + (over << 4);
  };
  unrolled<kHalfLimbs / 2 + 1>([&](auto i) {  // two chains, for half the latency
    carry(i);
    carry((i + kHalfLimbs / 2) % kHalfLimbs);
  });
  unrolled<kHalfLimbs>([&](auto i) { out.limb[i] = column[i]; });
}

[[gnu::flatten]] void load_quads(QuadField& out, const Field51* const* of) {
  unrolled<kHalfLimbs / 2>([&](auto i) {
    const Quad whole{of[0]->limb[i], of[1]->limb[i], of[2]->limb[i], of[3]->limb[i]};
    out.limb[2 * i] = whole & limb_mask(0);
    out.limb[2 * i + 1] = whole >> limb_width(0);
  });
}

void store_quad_lane(Field51& out, const QuadField& value, std::size_t lane) {
  for (std::size_t i = 0; i < kHalfLimbs / 2; ++i)
    out.limb[i] = value.limb[2 * i][lane] + (value.limb[2 * i + 1][lane] << limb_width(0));
}

struct QuadPoint {
  QuadField x, y, z, t;
};

// The formulas are those of add_signed and to_point. `work` is four temporaries.
void add_terms(QuadPoint& p, const LaneTerms& terms, QuadPoint& work) {
  const Field51* factors[3][kSumLanes];
  Quad minus{};
  unrolled<kSumLanes>([&](std::size_t lane) {
    const Field51* const pair[]{&terms.entry[lane]->sum, &terms.entry[lane]->difference};
    const auto sign = static_cast<std::size_t>(terms.minus[lane]);  // an index, since a branch would be mispredicted
    factors[0][lane] = pair[sign];
    factors[1][lane] = pair[1 - sign];
    factors[2][lane] = &terms.entry[lane]->t2d;
    minus[lane] = 0 - sign;
  });
  QuadField& e = work.x;
  QuadField& f = work.y;
  QuadField& g = work.z;
  QuadField& h = work.t;
  butterfly(h, e, p.y, p.x);
  load_quads(f, factors[0]);
  multiply_quads(h, h, f);
  load_quads(f, factors[1]);
  multiply_quads(e, e, f);
  load_quads(f, factors[2]);
  multiply_quads(f, p.t, f);
  butterfly(h, e, h, e);  // excesses 2 and 3
  unrolled<kHalfLimbs>([&](auto i) { p.z.limb[i] += p.z.limb[i]; });
  butterfly(g, f, p.z, f);    // 3 and 4
  multiply_quads(p.z, f, g);  // before the sign exchanges them, because 4 is too much for a second factor
  unrolled<kHalfLimbs>([&](auto i) {
    const Quad change = (f.limb[i] ^ g.limb[i]) & minus;
    f.limb[i] ^= change;
    g.limb[i] ^= change;
  });
  multiply_quads(p.x, f, e);
  multiply_quads(p.y, g, h);
  multiply_quads(p.t, e, h);
}

}  // namespace

void sum_points_avx2(const LaneTerms* terms, std::size_t count, Point<Field51>* sums) {
  QuadPoint sum{};
  QuadPoint work{};
  sum.y.limb[0] = sum.z.limb[0] = Quad{} + 1;
  for (std::size_t at = 0; at < count; ++at) add_terms(sum, terms[at], work);
  for (std::size_t lane = 0; lane < kSumLanes; ++lane) {
    store_quad_lane(sums[lane].x, sum.x, lane);
    store_quad_lane(sums[lane].y, sum.y, lane);
    store_quad_lane(sums[lane].z, sum.z, lane);
    store_quad_lane(sums[lane].t, sum.t, lane);
  }
}

}  // namespace parley::gpu::cpu
