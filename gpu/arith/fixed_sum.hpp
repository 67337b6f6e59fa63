// Sums of multiples of points that are the same for many sums, such as the generators of Pedersen commitments: all
// points share one chain of doublings (Straus, 1964), and a digit is one addition from its point's table. It needs no
// buckets, so a thread of a device holds a whole sum in registers. Not constant-time: for public scalars.
#pragma once

#include "gpu/arith/ed25519.hpp"

namespace parley::gpu {

// The table has a row a point P: d P for d = 1 .. kFixedRow.
inline constexpr std::size_t kFixedWidth = 6;
inline constexpr std::size_t kFixedRow = std::size_t{1} << (kFixedWidth - 1);

template <class F>
constexpr Point<F> fixed_sum(const Scalar* scalars, const AffineCached<F>* table, std::size_t points) {
  Point<F> sum;
  for (std::size_t window = signed_digit_count(kFixedWidth); window-- > 0;) {
    sum = doubled_times(sum, kFixedWidth);
    for (std::size_t i = 0; i < points; ++i)
      sum = add_digit(sum, table + i * kFixedRow, signed_digit(scalars[i], window, kFixedWidth));
  }
  return sum;
}

}  // namespace parley::gpu
