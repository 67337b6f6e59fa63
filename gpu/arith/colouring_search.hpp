// Local search among one-round two-colouring rules over m symbols (gpu/two_colouring.hpp), a random start a replica.
#pragma once

#include <array>

#include "gpu/arith/replica.hpp"

namespace parley::gpu {

// A rule with its number of monochromatic quadruples, which a flip of one colour updates in constant time: that number
// is the sum over (b, c) of u v + (m - u) (m - v), where u of all (a, b, c) and v of all (b, c, d) have colour 1.
class CountedRule {
 public:
  static constexpr int kMostSymbols = 16;

  // All colours 0. REQUIRES: 1 <= m <= kMostSymbols.
  explicit constexpr CountedRule(int m) : m_(m), monochromatic_(m * m * m * m) {}

  constexpr int monochromatic() const { return monochromatic_; }
  constexpr bool colour(int a, int b, int c) const { return (colours_[pair(a, b)] >> c & 1) != 0; }

  constexpr void flip(int a, int b, int c) {
    const int change = colour(a, b, c) ? -1 : 1;
    const std::size_t ab = pair(a, b);
    const std::size_t bc = pair(b, c);
    colours_[ab] = static_cast<std::uint16_t>(colours_[ab] ^ 1 << c);
    ending_[bc] = static_cast<std::uint8_t>(ending_[bc] + change);
    monochromatic_ += change * (2 * beginning_[bc] - m_);
    beginning_[ab] = static_cast<std::uint8_t>(beginning_[ab] + change);
    monochromatic_ += change * (2 * ending_[ab] - m_);
  }

  // visit(a, b, c), in ascending order.
  template <class Visit>
  constexpr void for_each_triple(Visit visit) const {
    for (int a = 0; a < m_; ++a)
      for (int b = 0; b < m_; ++b)
        for (int c = 0; c < m_; ++c) visit(a, b, c);
  }

 private:
  static constexpr std::size_t kPairs = kMostSymbols * kMostSymbols;
  static constexpr std::size_t pair(int a, int b) { return static_cast<std::size_t>(a * kMostSymbols + b); }

  int m_;
  int monochromatic_;
  std::array<std::uint16_t, kPairs> colours_{};   // by (a, b), bit c
  std::array<std::uint8_t, kPairs> ending_{};     // u
  std::array<std::uint8_t, kPairs> beginning_{};  // v
};

// The result of a replica is the number of monochromatic quadruples of the rule that it ends at.
struct ColouringSearch {
  int symbols = 2;  // 1 to CountedRule::kMostSymbols

  // Flips, in order, every colour whose flip lowers the count, until none does.
  constexpr CountedRule descend(ReplicaRandom random) const {
    CountedRule rule(symbols);
    rule.for_each_triple([&](int a, int b, int c) {
      if (random.below(2) == 1) rule.flip(a, b, c);
    });
    for (int before = -1; before != rule.monochromatic();) {
      before = rule.monochromatic();
      rule.for_each_triple([&](int a, int b, int c) {
        const int best = rule.monochromatic();
        rule.flip(a, b, c);
        if (rule.monochromatic() >= best) rule.flip(a, b, c);
      });
    }
    return rule;
  }

  constexpr std::uint64_t run(ReplicaRandom random) const {
    return static_cast<std::uint64_t>(descend(random).monochromatic());
  }
};

}  // namespace parley::gpu
