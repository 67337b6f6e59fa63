// Looks into aggregates. Include Boost.PFR through this header, which gives it a quicker count of fields.
#pragma once

#include <cstddef>
#include <type_traits>
#include <utility>

namespace parley::walk_detail {

// Stands for a field, or the base class, of any type in an unevaluated initialiser.
// Defined, because std::optional's constructor uses them, and Clang wants a body for a type without linkage.
struct AnyField {
  template <class T>
  operator T&() const& noexcept {  // NOLINT(google-explicit-constructor)
    __builtin_unreachable();
  }
  template <class T>
  operator T&() const&& noexcept {  // NOLINT(google-explicit-constructor)
    __builtin_unreachable();
  }
};
template <class T>
struct AnyBase {
  template <class B>  // NOLINTNEXTLINE(google-explicit-constructor)
  requires(std::is_base_of_v<B, T> && !std::is_same_v<B, T>) constexpr operator B&() const&& noexcept;
};

template <class T>
concept HasBase = requires {
  T{AnyBase<T>{}};
};

template <class T, std::size_t... Index>
constexpr bool takes_initializers(std::index_sequence<Index...>) {
  return requires {
    T{(static_cast<void>(Index), AnyField{})...};
  };
}

// REQUIRES: T takes kTaken initialisers.
template <class T, std::size_t kTaken = 0, std::size_t kStep = 1>
constexpr std::size_t most_initializers() {
  if constexpr (takes_initializers<T>(std::make_index_sequence<kTaken + kStep>{})) {
    return most_initializers<T, kTaken + kStep, 2 * kStep>();
  } else if constexpr (kStep > 1) {
    return most_initializers<T, kTaken>();
  } else {
    return kTaken;
  }
}

template <class T>
concept Countable = std::is_class_v<T> && std::is_aggregate_v<T> && !std::is_empty_v<T> &&
                    std::is_copy_constructible_v<T> && !HasBase<T> && takes_initializers<T>(std::index_sequence<>{});

}  // namespace parley::walk_detail

#if !__has_include(<boost/pfr/core_name.hpp>)
// This compiles sooner than the count of older releases of Boost.PFR. It is more constrained, so they call it instead.
namespace boost::pfr::detail {

template <class T>
requires parley::walk_detail::Countable<std::remove_cv_t<T>>
constexpr std::size_t fields_count() noexcept {
  return parley::walk_detail::most_initializers<std::remove_cv_t<T>>();
}

}  // namespace boost::pfr::detail
#endif

#include <boost/pfr/core.hpp>
#include <boost/pfr/tuple_size.hpp>
