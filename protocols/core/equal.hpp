// Equality of any two walkable values of one type, part by part: they are equal exactly when their canonical encodings
// (codec.hpp) are, which a test holds against each other. Needs no operator== of theirs, and allocates nothing.
#pragma once

#include <cstddef>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/reflect/value.hpp"
#include "protocols/core/signed.hpp"
#include "protocols/core/walk.hpp"

namespace parley {

template <class T>
constexpr bool equal(const T& a, const T& b);

namespace equal_detail {

template <class T>
constexpr bool equal_elements(const T& a, const T& b) {
  auto other = b.begin();
  for (const auto& element : a)
    if (!equal(element, *other++)) return false;
  return true;
}

template <class T, std::size_t... Index>
constexpr bool equal_fields(const T& a, const T& b, std::index_sequence<Index...>) {
  return (equal(boost::pfr::get<Index>(a), boost::pfr::get<Index>(b)) && ...);
}

// REQUIRES: both hold the same alternative.
template <class T, std::size_t... Index>
constexpr bool equal_alternatives(const T& a, const T& b, std::index_sequence<Index...>) {
  return ((a.index() == Index && equal(*std::get_if<Index>(&a), *std::get_if<Index>(&b))) || ...);
}

}  // namespace equal_detail

template <class T>
constexpr bool equal(const T& a, const T& b) {
  using namespace walk_detail;
  using namespace equal_detail;
  if constexpr (kIsScalar<T> || std::is_same_v<T, ProcessId> || std::is_same_v<T, ProcessSet> || kIsBlob<T>) {
    return a == b;
  } else if constexpr (IsErased<T>) {
    return reflect::equal_values(a.ref(), b.ref());
  } else if constexpr (kIsPerProcess<T>) {
    return equal(a.values(), b.values());
  } else if constexpr (kIsSigned<T>) {
    return a.signer() == b.signer() && equal(a.statement(), b.statement()) && a.signature() == b.signature();
  } else if constexpr (kIsSequence<T> || kIsArray<T> || kIsOrdered<T>) {
    return a.size() == b.size() && equal_elements(a, b);
  } else if constexpr (kIsOptional<T>) {
    return a.has_value() == b.has_value() && (!a || equal(*a, *b));
  } else if constexpr (kIsVariant<T>) {
    return a.index() == b.index() && equal_alternatives(a, b, std::make_index_sequence<std::variant_size_v<T>>{});
  } else if constexpr (kIsPair<T>) {
    return equal(a.first, b.first) && equal(a.second, b.second);
  } else if constexpr (is_plain_aggregate<T>() && !std::is_empty_v<T>) {
    return equal_fields(a, b, std::make_index_sequence<boost::pfr::tuple_size_v<T>>{});
  } else {
    return true;
  }
}

}  // namespace parley
