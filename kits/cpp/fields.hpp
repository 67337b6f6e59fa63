// The fields of a plain struct and their names, from the compiler alone.
#pragma once

#include <cctype>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

namespace parley::kit::detail {

struct AnyField {
  template <class T>
  operator T&() const&& noexcept {  // NOLINT(google-explicit-constructor)
    __builtin_unreachable();
  }
};

template <class T, class... Fields>
constexpr std::size_t count_fields() {
  if constexpr (!std::is_empty_v<T> && requires { T{Fields{}..., AnyField{}}; }) {
    return count_fields<T, Fields..., AnyField>();
  } else {
    return sizeof...(Fields);
  }
}

// A struct with a base class or a C array fails here; use a member, or std::array.
template <class T>
constexpr auto fields_of([[maybe_unused]] T& whole) {  // NOLINT(readability-function-size): a case for each count
  constexpr std::size_t kCount = count_fields<std::remove_const_t<T>>();
  if constexpr (kCount == 0) {
    return std::tuple();
  } else if constexpr (kCount == 1) {
    auto& [a] = whole;
    return std::tie(a);
  } else if constexpr (kCount == 2) {
    auto& [a, b] = whole;
    return std::tie(a, b);
  } else if constexpr (kCount == 3) {
    auto& [a, b, c] = whole;
    return std::tie(a, b, c);
  } else if constexpr (kCount == 4) {
    auto& [a, b, c, d] = whole;
    return std::tie(a, b, c, d);
  } else if constexpr (kCount == 5) {
    auto& [a, b, c, d, e] = whole;
    return std::tie(a, b, c, d, e);
  } else if constexpr (kCount == 6) {
    auto& [a, b, c, d, e, f] = whole;
    return std::tie(a, b, c, d, e, f);
  } else if constexpr (kCount == 7) {
    auto& [a, b, c, d, e, f, g] = whole;
    return std::tie(a, b, c, d, e, f, g);
  } else if constexpr (kCount == 8) {
    auto& [a, b, c, d, e, f, g, h] = whole;
    return std::tie(a, b, c, d, e, f, g, h);
  } else if constexpr (kCount == 9) {
    auto& [a, b, c, d, e, f, g, h, i] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i);
  } else if constexpr (kCount == 10) {
    auto& [a, b, c, d, e, f, g, h, i, j] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j);
  } else if constexpr (kCount == 11) {
    auto& [a, b, c, d, e, f, g, h, i, j, k] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k);
  } else if constexpr (kCount == 12) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l);
  } else if constexpr (kCount == 13) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m);
  } else if constexpr (kCount == 14) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n);
  } else if constexpr (kCount == 15) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o);
  } else if constexpr (kCount == 16) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p);
  } else if constexpr (kCount == 17) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q);
  } else if constexpr (kCount == 18) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r);
  } else if constexpr (kCount == 19) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s);
  } else if constexpr (kCount == 20) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t] = whole;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t);
  } else {
    static_assert(kCount == 0, "a struct may have up to 20 fields; group some in a struct of their own");
  }
}

// Has the address of each field, without constructing a T.
template <class T>
union Unbuilt {
  constexpr Unbuilt() : nothing() {}
  constexpr ~Unbuilt() {}  // NOLINT(modernize-use-equals-default): that would be deleted
  char nothing;
  T value;
};
template <class T>
inline constexpr Unbuilt<T> kUnbuilt;

template <class Field>
struct Address {
  const Field* field;
};

// The compiler spells the address with the name of the field, as the last word of this function's signature.
template <class T, auto kAddress>
const char* spelling_of() {
  return __PRETTY_FUNCTION__;
}

inline std::string last_word_of(std::string_view text) {
  const auto is_of_word = [](unsigned char letter) { return std::isalnum(letter) != 0 || letter == '_'; };
  while (!is_of_word(text.back())) text.remove_suffix(1);
  std::size_t begin = text.size();
  while (is_of_word(text[begin - 1])) --begin;
  return std::string(text.substr(begin));
}

template <class T, std::size_t kIndex>
std::string field_name() {
  using Field = std::remove_cvref_t<decltype(std::get<kIndex>(fields_of(kUnbuilt<T>.value)))>;
  return last_word_of(spelling_of<T, Address<Field>{&std::get<kIndex>(fields_of(kUnbuilt<T>.value))}>());
}

}  // namespace parley::kit::detail
