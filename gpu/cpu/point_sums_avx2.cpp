// A lane holds one sum. quad_field.hpp defines the excess.
#include "gpu/cpu/point_sums.hpp"
#include "gpu/cpu/quad_field.hpp"

namespace parley::gpu::cpu {
namespace {

// a + b and a - b. The latter adds 2 p. REQUIRES: b is a product.
[[gnu::flatten]] void butterfly(QuadField& sum, QuadField& difference, const QuadField& a, const QuadField& b) {
  unrolled<kHalfLimbs>([&](auto i) {
    const Quad first = a.limb[i];
    const Quad second = b.limb[i];
    sum.limb[i] = first + second;
    difference.limb[i] = first + twice_p(i) - second;
  });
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
