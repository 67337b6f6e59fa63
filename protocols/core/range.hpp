// The values of its parameters for which a protocol promises its properties. Campaigns draw configurations from them:
//
//   static constexpr std::array kRanges{between("max_batch", 1, 4), among("pre_vote", "[false, true]")};
//
// "n" and "t" may be named too. A combination that validate() refuses is drawn again.
#pragma once

#include <cstdint>
#include <string_view>

namespace parley {

struct ParameterRange {
  std::string_view name;
  std::uint64_t least = 0;
  std::uint64_t most = 0;
  std::string_view values = {};  // a JSON list, in place of the bounds
};

// Both ends are included, and are drawn more often than the values between them.
constexpr ParameterRange between(std::string_view name, std::uint64_t least, std::uint64_t most) {
  return {name, least, most};
}

// `values` is a JSON list; a value that is listed twice is drawn twice as often.
constexpr ParameterRange among(std::string_view name, std::string_view values) {
  return {name, 0, 0, values};
}

}  // namespace parley
