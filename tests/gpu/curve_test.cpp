// The arithmetic behind unknown keys, with and without vectors, against the plain formulas.
#include "gpu/cpu/curve.hpp"

#include <gtest/gtest.h>

#include "tests/gpu/samples.hpp"

namespace parley::gpu {
namespace {

Scalar edge_scalar(Samples& samples) {
  Bytes32 bytes = samples.edge_bytes();
  bytes.back() &= 0x0f;
  const Scalar scalar = decode_scalar(bytes).scalar;
  return samples.below(4) == 0 ? negated(scalar) : scalar;
}

TEST(CpuCurve, DecodesAndSumsAsThePlainFormulasDo) {
  Samples samples(small_or_whole(40U, 2'000U));
  for (const cpu::Features features : {cpu::Features{}, cpu::detect_features()}) {
    const cpu::Context context(features);
    for (std::uint64_t turn = 0; turn < samples.count(); ++turn) {
      std::vector<Bytes32> encodings(turn == 1 ? 700 : turn % 10);
      for (Bytes32& each : encodings) each = samples.edge_bytes();
      const auto points = cpu::decode_points(features, encodings);
      const Scalar of_base = edge_scalar(samples);
      Point<Field51> sum = multiply(of_base, base_point<Field51>());
      std::vector<cpu::Multiple> multiples;
      for (std::size_t i = 0; i < encodings.size(); ++i) {
        const Decoded<Field51> plain = decode_point<Field51>(encodings[i]);
        ASSERT_EQ(points[i].valid, plain.valid) << to_hex(encodings[i]);
        if (!plain.valid) continue;
        multiples.push_back({edge_scalar(samples), points[i].point});
        sum = sum + multiply(multiples.back().scalar, plain.point);
      }
      ASSERT_EQ(encode_point(cpu::sum_of_multiples(context, of_base, multiples)), encode_point(sum));
    }
  }
}

// A factor of zero would make every signature valid.
TEST(CpuCurve, TheShorteningFactorIsShortAndNeverZero) {
  const auto is_short = [](const Scalar& s) {
    return (s.limb[3] >> 31 | s.limb[4] | s.limb[5] | s.limb[6] | s.limb[7]) == 0;
  };
  Samples samples(20'000);
  for (std::uint64_t turn = 0; turn < samples.count(); ++turn) {
    const Scalar k = turn < 3 ? scalar_from(turn) - scalar_from(1) : edge_scalar(samples);
    const Scalar z = cpu::shortening_factor(k);
    ASSERT_TRUE(!is_zero(z) && is_short(z) && (is_short(z * k) || is_short(negated(z * k))))
        << to_hex(encode_scalar(k));
  }
}

}  // namespace
}  // namespace parley::gpu
