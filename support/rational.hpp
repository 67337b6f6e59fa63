// Exact fractions of 64-bit integers. Unlike Boost.Rational's, their arithmetic detects overflow.
#pragma once

#include <cstdint>
#include <numeric>
#include <optional>
#include <stdexcept>
#include <utility>

namespace parley::rational {

__extension__ using Wide = __int128;

// In lowest terms, with a positive denominator.
struct Rational {
  std::int64_t numerator = 0;
  std::int64_t denominator = 1;

  double value() const { return static_cast<double>(numerator) / static_cast<double>(denominator); }
  friend bool operator==(const Rational&, const Rational&) = default;
  friend bool operator<(const Rational& a, const Rational& b) {
    return Wide{a.numerator} * b.denominator < Wide{b.numerator} * a.denominator;
  }
};

// None if the lowest terms need more than 64 bits. REQUIRES: denominator != 0.
inline std::optional<Rational> reduced(Wide numerator, Wide denominator) {
  Wide divisor = numerator;
  for (Wide rest = denominator; rest != 0;) divisor = std::exchange(rest, divisor % rest);
  if ((divisor < 0) != (denominator < 0)) divisor = -divisor;
  numerator /= divisor;
  denominator /= divisor;
  if (numerator > INT64_MAX || numerator < -INT64_MAX || denominator > INT64_MAX) return std::nullopt;
  return Rational{static_cast<std::int64_t>(numerator), static_cast<std::int64_t>(denominator)};
}

// Throws std::overflow_error, as the operators do.
inline Rational make_rational(Wide numerator, Wide denominator) {
  if (denominator == 0) throw std::overflow_error("a rational number without a denominator");
  if (const std::optional<Rational> result = reduced(numerator, denominator)) return *result;
  throw std::overflow_error("a rational number outgrows 64 bits");
}

inline Rational operator+(const Rational& a, const Rational& b) {
  const std::int64_t divisor = std::gcd(a.denominator, b.denominator);
  return make_rational(Wide{a.numerator} * (b.denominator / divisor) + Wide{b.numerator} * (a.denominator / divisor),
                       Wide{a.denominator} * (b.denominator / divisor));
}

inline Rational operator*(const Rational& a, const Rational& b) {
  return make_rational(Wide{a.numerator} * b.numerator, Wide{a.denominator} * b.denominator);
}

}  // namespace parley::rational
