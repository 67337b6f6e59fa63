#include "gpu/cpu/curve.hpp"

#include <bit>
#include <cstdlib>
#include <memory>

#include "gpu/cpu/packed_point.hpp"
#include "gpu/ed25519/msm.hpp"

namespace parley::gpu::cpu {
namespace {

void raise_to_p58([[maybe_unused]] const Features& features, std::vector<Field51>& values) {
#if defined(__x86_64__)
  if (features.avx2) {
    values.resize((values.size() + 3) / 4 * 4);
    for (std::size_t at = 0; at < values.size(); at += 4) power_p58_avx2(&values[at]);
    return;
  }
#endif
  for (Field51& value : values) value = power_p58(value);
}

// The members of PackedCurve, for any processor.
struct PlainCurve {
  using Sum = Point<Field51>;
  using Summand = Cached<Field51>;

  static Sum from_point(const Sum& point) { return point; }
  static Sum point_of(const Sum& sum) { return sum; }
  static void make_summand(Summand& summand, const Sum& sum) { summand = to_cached(sum); }
  [[gnu::flatten, gnu::noinline]] static void add_to(Sum& sum, const auto& summand, bool minus) {
    sum = to_point(add_signed(sum, summand, minus));
  }
  [[gnu::flatten, gnu::noinline]] static void double_times(Sum& sum, int times) {
    if (times > 0) sum = doubled_times(sum, times);
  }
};

// The non-adjacent forms of several scalars, as a list for each bit.
class DigitsByBit {
 public:
  static constexpr std::size_t kBits = 256;
  static constexpr std::size_t kWindow = 5;

  struct Digit {
    std::size_t summand = 0;
    bool minus = false;
    std::size_t next = 0;  // 0 ends a list
  };

  explicit DigitsByBit(std::size_t scalars) : digits_(1) { digits_.reserve(scalars * (kBits / kWindow + 2)); }

  // The point's multiples 1, 3, 5, ... are the summands from `first` on. Returns how many of them are needed.
  std::size_t add(const Scalar& scalar, std::size_t first) {
    std::size_t needed = 0;
    std::uint32_t carry = 0;
    for (std::size_t at = 0; at < kBits;) {
      const auto zeros = static_cast<std::size_t>(std::countr_zero((scalar_bits(scalar, at, 16) + carry) | 1U << 16));
      at += zeros;
      if (zeros == 16) continue;
      const std::uint32_t odd = scalar_bits(scalar, at, kWindow) + carry;
      carry = odd >> (kWindow - 1);
      const std::size_t index = (carry != 0 ? (1U << kWindow) - odd : odd) / 2;
      digits_.emplace_back() = {first + index, carry != 0, heads_[at]};
      heads_[at] = digits_.size() - 1;
      needed = std::max(needed, index + 1);
      length_ = std::max(length_, at + 1);
      at += kWindow;
    }
    return needed;
  }

  std::size_t length() const { return length_; }
  void for_each_at(std::size_t bit, const auto& use) const {
    for (std::size_t at = heads_[bit]; at != 0; at = digits_[at].next) use(digits_[at]);
  }

 private:
  std::vector<Digit> digits_;
  std::array<std::size_t, kBits> heads_{};
  std::size_t length_ = 0;
};

template <class Curve>
void make_odd_multiples(typename Curve::Summand* summands, const Point<Field51>& point, std::size_t count) {
  typename Curve::Sum multiple = Curve::from_point(point);
  Curve::make_summand(summands[0], multiple);
  if (count < 2) return;
  typename Curve::Sum twice = Curve::from_point(point);
  Curve::double_times(twice, 1);
  Curve::make_summand(summands[count - 1], twice);  // until that place is needed
  for (std::size_t i = 1; i < count; ++i) {
    Curve::add_to(multiple, summands[count - 1], false);
    Curve::make_summand(summands[i], multiple);
  }
}

// All points share the doublings (Straus). The base point's table needs none.
template <class Curve>
Point<Field51> interleaved_sum(const AffineCached<Field51>* base, const Scalar& of_base,
                               std::span<const Multiple> multiples) {
  DigitsByBit digits(multiples.size());
  constexpr std::size_t kRow = std::size_t{1} << (DigitsByBit::kWindow - 2);
  const auto summands = std::make_unique_for_overwrite<typename Curve::Summand[]>(multiples.size() * kRow);
  for (std::size_t i = 0; i < multiples.size(); ++i)
    make_odd_multiples<Curve>(&summands[i * kRow], multiples[i].point, digits.add(multiples[i].scalar, i * kRow));
  typename Curve::Sum sum = Curve::from_point({});
  std::size_t reached = digits.length();
  for (std::size_t bit = reached; bit-- > 0;) {
    digits.for_each_at(bit, [&](const DigitsByBit::Digit& digit) {
      if (reached > bit) Curve::double_times(sum, static_cast<int>(reached - bit));
      reached = bit;
      Curve::add_to(sum, summands[digit.summand], digit.minus);
    });
  }
  Curve::double_times(sum, static_cast<int>(reached));
  for (std::size_t window = 0; window < kBaseWindows; ++window, base += kBaseRow)
    if (const int digit = signed_digit(of_base, window, 8)) Curve::add_to(sum, base[std::abs(digit) - 1], digit < 0);
  return Curve::point_of(sum);
}

// A row of Euclid's algorithm on l and k: the remainder is plus or minus factor times k, modulo l.
struct EuclidRow {
  Wide high = 0;
  Wide low = 0;
  Wide factor = 0;

  static EuclidRow of(const Limbs<8>& remainder, Wide factor) {
    EuclidRow row{.factor = factor};
    for (std::size_t i = 4; i-- > 0;) {
      row.high = row.high << 32 | remainder[4 + i];
      row.low = row.low << 32 | remainder[i];
    }
    return row;
  }
  bool is_below(const EuclidRow& other) const { return high != other.high ? high < other.high : low < other.low; }
  EuclidRow twice() const { return {high << 1 | low >> 127, low << 1, factor << 1}; }
  EuclidRow half() const { return {high >> 1, high << 127 | low >> 1, factor >> 1}; }

  // Long division. The signs of consecutive rows differ, so their factors add.
  void reduce_by(EuclidRow other) {
    int shifts = 0;
    for (; !is_below(other.twice()); ++shifts) other = other.twice();
    for (; shifts >= 0; --shifts, other = other.half())
      if (!is_below(other))
        *this = {high - other.high - (low < other.low ? 1 : 0), low - other.low, factor + other.factor};
  }
};

}  // namespace

// x^2 = u / v, so x is u (u v)^((p - 5) / 8), or that times the root of -1, or there is none.
std::vector<Decoded<Field51>> decode_points(const Features& features, std::span<const Bytes32> encodings) {
  struct Ratio {
    Field51 y, u, v;
  };
  constexpr auto kD = edwards_d<Field51>();
  constexpr auto kRootOfMinusOne = sqrt_minus_one<Field51>();
  std::vector<Ratio> ratios(encodings.size());
  std::vector<Field51> powers(encodings.size());
  for (std::size_t i = 0; i < encodings.size(); ++i) {
    const Field51 y = Field51::from_bytes(encodings[i]);
    const Field51 yy = y.squared();
    ratios[i] = {y, yy - Field51::one(), yy * kD + Field51::one()};
    powers[i] = ratios[i].u * ratios[i].v;
  }
  raise_to_p58(features, powers);
  std::vector<Decoded<Field51>> points(encodings.size());
  for (std::size_t i = 0; i < encodings.size(); ++i) {
    const auto& [y, u, v] = ratios[i];
    Field51 x = u * powers[i];
    if (const Field51 found = v * x.squared(); !equal(found, u)) {
      if (!is_zero(found + u)) continue;
      x = x * kRootOfMinusOne;
    }
    if (is_negative(x) != ((encodings[i][31] & 0x80) != 0)) x = x.negated();
    points[i] = {{x, y, Field51::one(), x * y}, true};
  }
  return points;
}

Point<Field51> sum_of_multiples(const Context& context, const Scalar& of_base, std::span<const Multiple> multiples) {
#if defined(__x86_64__)
  if (context.features.avx2) return interleaved_sum<PackedCurve>(context.base().data(), of_base, multiples);
#endif
  constexpr std::size_t kWorthBuckets = 256;
  if (multiples.size() < kWorthBuckets) return interleaved_sum<PlainCurve>(context.base().data(), of_base, multiples);
  std::vector<Scalar> scalars{of_base};
  std::vector<AffineCached<Field51>> points{context.base().front()};
  for (const Multiple& each : multiples) {
    scalars.push_back(each.scalar);
    points.push_back(to_affine_cached(each.point));
  }
  return multiply_sum<Field51>(scalars, points);
}

// Stops halfway. Factors never shrink, and each is at most l over the remainder of the row before.
Scalar shortening_factor(const Scalar& k) {
  EuclidRow before = EuclidRow::of(scalar_detail::order_8(), 0);
  EuclidRow row = EuclidRow::of(k.limb, 1);
  while (row.high != 0 || row.low >> 127 != 0) {
    before.reduce_by(row);
    std::swap(before, row);
  }
  Scalar z;
  for (std::size_t i = 0; i < 4; ++i) z.limb[i] = static_cast<std::uint32_t>(row.factor >> (32 * i));
  return z;
}

}  // namespace parley::gpu::cpu
