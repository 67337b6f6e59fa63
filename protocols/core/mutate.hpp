// Structure-aware mutation by the field walk: changes exactly one field of a value, to a value that a faulty process
// could have put there. What a Signed<T> holds is never changed: signatures cannot be forged.
//
// A leaf is a place with at least one other value to take:
//   integer       one more, one less (no wrap-around), 0, any value in play        bool, enumeration   another value
//   ProcessId     another process                ProcessSet   one member toggled     blob  a byte added, changed,
//   dropped sequence, map, set   one element dropped     optional     cleared variant       the same fields under
//   another alternative of the same shape (an echo becomes a ready)
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/choices.hpp"
#include "protocols/core/reflect/describe.hpp"
#include "protocols/core/walk.hpp"

namespace parley {

struct Palette {
  std::uint32_t processes = 0;            // ids 0 .. processes - 1 can be named
  std::span<const std::uint64_t> values;  // integers in play
  std::span<const std::string> fields;    // only what lies in a field of one of these names; empty: everything
};

namespace reflect {
// Leaves `value` as it is.
std::size_t count_leaves(Ref value, const Palette& palette);
void change_leaf(Ref value, std::size_t leaf, const Palette& palette, Choices& choices);
// Flips the lowest bit of every bool, integer and blob in `fields` (empty: everywhere).
void flip_values(Ref value, std::span<const std::string> fields);
}  // namespace reflect

namespace mutate_detail {

template <class T>
inline constexpr bool kIsInteger = std::is_integral_v<T> && !std::is_same_v<T, bool>;

template <class Out>
struct IntegerCollector : VisitorDefaults<IntegerCollector<Out>> {
  Out& out;
  explicit IntegerCollector(Out& destination) : out(destination) {}

  template <class T>
  void scalar(T& value) {
    if constexpr (kIsInteger<std::remove_const_t<T>>) {
      if (value >= 0) out.push_back(static_cast<std::uint64_t>(value));
    }
  }
};

}  // namespace mutate_detail

// How many leaves `mutate_leaf` can be asked to change.
template <class T>
std::size_t mutable_leaves(const T& value, const Palette& palette) {
  T copy = value;
  return reflect::count_leaves(reflect::ref(copy), palette);
}

// Changes leaf number `leaf`, in order of the walk, to another value drawn from `choices`.
// REQUIRES: leaf < mutable_leaves(value, palette).
template <class T>
void mutate_leaf(T& value, std::size_t leaf, const Palette& palette, Choices& choices) {
  reflect::change_leaf(reflect::ref(value), leaf, palette, choices);
}

// Changes one leaf; which one, and to what, is drawn from `choices`. False, with `value` as it was, when there is none.
template <class T>
bool mutate(T& value, const Palette& palette, Choices& choices) {
  const std::size_t leaves = reflect::count_leaves(reflect::ref(value), palette);
  if (leaves == 0) return false;
  mutate_leaf(value, static_cast<std::size_t>(choices.choose(leaves)), palette, choices);
  return true;
}

// Appends every integer in `value` that is not negative: values in play.
template <class T, class Out>
void collect_integers(const T& value, Out& out) {
  mutate_detail::IntegerCollector<Out> collector(out);
  walk(collector, value);
}

}  // namespace parley
