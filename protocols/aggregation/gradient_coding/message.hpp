// What a worker sends. The protocol coded_gradient computes it in integers, the study gradient_coding in doubles.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/aggregation/gradient_coding/code.hpp"

namespace parley::gradient_coding {

// z_i = sum over chunks j and blocks t of B_i(j,t) g_j^(t). `gradient_of(j)` is g_j; its blocks have `length` numbers,
// and the last may be shorter. An integer Number needs a code with whole coefficients.
template <class Number, class GradientOf>
std::vector<Number> coded_message(const Code& code, std::size_t worker, std::size_t length, GradientOf gradient_of) {
  std::vector<Number> message(length, 0);
  for (std::uint32_t chunk = 0; chunk < code.design.chunks(); ++chunk) {
    if (((code.design.holdings[worker] >> chunk) & 1) == 0) continue;
    const auto& gradient = gradient_of(chunk);
    for (std::size_t block = 0; block < code.parts; ++block) {
      const auto factor = static_cast<Number>(code.rows[worker][(std::size_t{chunk} * code.parts) + block]);
      const std::size_t begin = block * length;
      for (std::size_t at = begin; at < std::min(begin + length, gradient.size()); ++at)
        message[at - begin] += factor * gradient[at];
    }
  }
  return message;
}

}  // namespace parley::gradient_coding
