// Lists in comments name the four lanes. quad_field.hpp defines the excess.
#include "gpu/cpu/quad_field.hpp"

namespace parley::gpu::cpu {
namespace {

// Lanes 4 to 7 are those of the second argument.
template <int... Lane>
Quad pick(Quad first, Quad second = Quad{}) {
  return __builtin_shufflevector(first, second, Lane...);
}

// y - x, y + x, z, t; or with the first two exchanged. The excess is at most 3.
template <bool Exchanged>
QuadField with_sum_and_difference(const QuadField& p) {
  return limb_by_limb([&](std::size_t i) {
    const Quad v = p.limb[i];
    const Quad other = pick<1, 0, 3, 2>(v);
    const Quad both = Exchanged ? pick<0, 5, 2, 3>(v + other, v + twice_p(i) - other)
                                : pick<4, 1, 2, 3>(v + other, other + twice_p(i) - v);
    return pick<0, 1, 6, 7>(both, v);
  });
}

// The negative of q has its first two lanes exchanged and its last one negated.
template <bool Minus>
[[gnu::flatten]] void add_packed(QuadField& p, const QuadField& q) {
  multiply_quads(p, with_sum_and_difference<Minus>(p), q);  // a, b, d, c; for Minus: b, a, d, -c
  const QuadField right = limb_by_limb([&](std::size_t i) {
    const Quad v = p.limb[i];
    const Quad sum = v + pick<1, 0, 3, 2>(v);
    const Quad difference = v + twice_p(i) - pick<1, 0, 3, 2>(v);
    // With e = b - a, f = d - c, g = d + c and h = b + a, the result is e f, g h, f g, e h.
    if constexpr (Minus) {
      const Quad ehgf = pick<4, 1, 6, 3>(sum, difference);
      p.limb[i] = pick<0, 1, 2, 0>(ehgf);
      return pick<3, 2, 3, 1>(ehgf);
    } else {
      const Quad hefg = pick<0, 5, 6, 3>(sum, difference);
      p.limb[i] = pick<1, 0, 2, 1>(hefg);
      return pick<2, 3, 3, 0>(hefg);
    }
  });
  multiply_quads(p, p, right);  // excesses 3 and 3
}

[[gnu::flatten]] void double_packed(QuadField& p) {
  const QuadField factor = limb_by_limb([&](std::size_t i) {
    const Quad xyzy = pick<0, 1, 2, 1>(p.limb[i]);
    p.limb[i] = pick<0, 1, 2, 0>(p.limb[i]);
    return pick<0, 1, 6, 7>(xyzy, xyzy + xyzy);
  });
  multiply_quads(p, p, factor);  // xx, yy, 2 zz, e = 2 xy
  const QuadField right = limb_by_limb([&](std::size_t i) {
    // With h = yy + xx, g = yy - xx and f = 2 zz - g, the result is f e, h g, f g, h e.
    const Quad low = pick<0, 1, 0, 1>(p.limb[i]);
    const Quad high = pick<2, 3, 2, 3>(p.limb[i]);
    const Quad difference = low + twice_p(i) - pick<1, 0, 3, 2>(low);  // -g, g, -g, g
    p.limb[i] = pick<0, 5, 2, 7>(high + difference, low + pick<1, 0, 3, 2>(low));
    return pick<0, 5, 6, 3>(pick<1, 1, 3, 3>(high), pick<1, 1, 3, 3>(difference));
  });
  multiply_quads(p, p, right);  // excesses 4 and 3
}

// What power_p58() asks of a field.
struct FourElements {
  QuadField value;

  // In place, since a copy costs half as much as a square.
  friend FourElements squared_times(FourElements a, int times) {
    for (int i = 0; i < times; ++i) square_quads(a.value);
    return a;
  }
  FourElements squared() const { return squared_times(*this, 1); }
  FourElements operator*(FourElements other) const {
    multiply_quads(other.value, value, other.value);
    return other;
  }
};

[[gnu::flatten]] QuadField quads_of(const Field51& a, const Field51& b, const Field51& c, const Field51& d) {
  return limb_by_limb([&](std::size_t i) {
    const Quad whole{a.limb[i / 2], b.limb[i / 2], c.limb[i / 2], d.limb[i / 2]};
    return i % 2 == 0 ? whole & limb_mask(0) : whole >> limb_width(0);
  });
}

constexpr Field51 kFieldTwo{{2}};

}  // namespace

void power_p58_avx2(Field51* four) {
  const FourElements powers = power_p58(FourElements{quads_of(four[0], four[1], four[2], four[3])});
  for (std::size_t lane = 0; lane < 4; ++lane) store_quad_lane(four[lane], powers.value, lane);
}

QuadField PackedCurve::from_point(const Point<Field51>& point) {
  return quads_of(point.x, point.y, point.z, point.t);
}

[[gnu::flatten]] Point<Field51> PackedCurve::point_of(const Sum& sum) {
  Point<Field51> point;
  store_quad_lane(point.x, sum, 0);
  store_quad_lane(point.y, sum, 1);
  store_quad_lane(point.z, sum, 2);
  store_quad_lane(point.t, sum, 3);
  return point;
}

[[gnu::flatten]] void PackedCurve::make_summand(Summand& summand, const Sum& sum) {
  constexpr Field51 kOne = Field51::one();
  constexpr auto kTwiceD = edwards_2d<Field51>();
  multiply_quads(summand, with_sum_and_difference<false>(sum), quads_of(kOne, kOne, kFieldTwo, kTwiceD));
}

void PackedCurve::add_to(Sum& sum, const Summand& summand, bool minus) {
  minus ? add_packed<true>(sum, summand) : add_packed<false>(sum, summand);
}

void PackedCurve::add_to(Sum& sum, const AffineCached<Field51>& entry, bool minus) {
  add_to(sum, quads_of(entry.difference, entry.sum, kFieldTwo, entry.t2d), minus);
}

void PackedCurve::double_times(Sum& sum, int times) {
  for (int i = 0; i < times; ++i) double_packed(sum);
}

}  // namespace parley::gpu::cpu
