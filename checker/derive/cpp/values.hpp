// What Count, ProcessId, ProcessSet and PerProcess are in a symbolic build (runtime.hpp).
//
// They have the whole interface of the plain types, so that code outside the handlers still compiles. What cannot be
// followed is refused only on a path that gets there. The field walk rejects them, so they cannot be hashed or encoded.
#pragma once

#include <algorithm>
#include <compare>
#include <concepts>
#include <iterator>
#include <limits>
#include <memory>

#include "checker/derive/cpp/runtime.hpp"
#include "protocols/core/reflect/describe.hpp"

// NOLINTBEGIN(google-explicit-constructor): they convert as the plain types do
namespace parley::derive::cpp {

inline Runtime* runtime = nullptr;

template <class T>
[[noreturn]] T refused(const char* advice) {
  runtime->refuse(advice);
  __builtin_unreachable();
}

// Every value is on the heap, so that a reference to it outlives a move.
template <class T>
constexpr reflect::ValueOps ops_of(const reflect::Type* type) {
  reflect::ValueOps ops{type};
  ops.create = []() -> void* { return std::make_unique<T>().release(); };
  ops.clone = [](const void* value) -> void* { return std::make_unique<T>(*static_cast<const T*>(value)).release(); };
  ops.take = [](void* value) -> void* { return std::make_unique<T>(std::move(*static_cast<T*>(value))).release(); };
  ops.destroy = [](void* value) { std::default_delete<T>()(static_cast<T*>(value)); };
  return ops;
}
template <class T>
inline constexpr reflect::ValueOps kOps = ops_of<T>(&reflect::Description<T>::kType);

class Number {
 public:
  constexpr Number() = default;
  template <class T>
  requires std::is_arithmetic_v<T> || std::is_enum_v<T>
  constexpr Number(T constant) : constant_(static_cast<std::uint32_t>(constant)) {
    // In a plain build, the variable may be wider or signed, as that of `auto votes = std::count(...)` is.
    if (static_cast<std::int64_t>(constant) >> 32 != 0) runtime->refuse("a Count is given a negative or huge number");
  }

  static constexpr Number of(Operand operand) {
    Number number = operand.bits;
    number.handle_ = operand.handle;
    return number;
  }
  constexpr Operand operand() const { return {constant_, handle_}; }

  constexpr operator std::uint32_t() const {
    if (handle_ != 0) runtime->refuse_conversion(operand());
    return constant_;
  }
  constexpr explicit operator bool() const;

  // Their results depend on the width that the number has in a plain build.
  Number operator-() const { return refused<Number>("a Count is negated, which wraps around; compare two sums"); }
  Number operator~() const { return refused<Number>("the bits of a Count are inverted; only compare it"); }

 private:
  std::uint32_t constant_ = 0;  // first, since a parameter is read into it
  std::uint32_t handle_ = 0;
};

template <class T>
concept Integer = std::same_as<T, Number> || std::integral<T>;
template <class A, class B>
concept WithNumber = Integer<A> && Integer<B> &&(std::same_as<A, Number> || std::same_as<B, Number>);

template <Integer T>
constexpr Operand operand_of(T value) {
  if constexpr (std::integral<T>) {
    return {static_cast<std::uint64_t>(value), 0, std::is_signed_v<T>};
  } else {
    return value.operand();
  }
}

// A constant expression is one only where the runtime would give the same.
template <class A, class B>
constexpr Number computed(Operation operation, A a, B b) {
  const Operand left = operand_of(a);
  const Operand right = operand_of(b);
  if (std::is_constant_evaluated() && (left.bits | right.bits) >> 32 == 0) {
    const std::uint64_t result = operation == Operation::kAdd        ? left.bits + right.bits
                                 : operation == Operation::kSubtract ? left.bits - right.bits
                                 : operation == Operation::kMultiply ? left.bits * right.bits
                                 : operation == Operation::kDivide   ? left.bits / right.bits
                                                                     : left.bits % right.bits;
    if (result >> 32 == 0) return result;
  }
  return Number::of(runtime->compute(operation, left, right));
}

// clang-format off
template <class A, class B> requires WithNumber<A, B>
constexpr bool operator<(A a, B b) {
  if (std::is_constant_evaluated() && (operand_of(a).bits | operand_of(b).bits) >> 63 == 0)
    return operand_of(a).bits < operand_of(b).bits;
  return runtime->is_less(operand_of(a), operand_of(b));
}
template <class A, class B> requires WithNumber<A, B>
constexpr bool operator==(A a, B b) {
  if (std::is_constant_evaluated()) return !(a < b) && !(b < a);
  return runtime->is_equal(operand_of(a), operand_of(b));
}
template <class A, class B> requires WithNumber<A, B> constexpr bool operator>(A a, B b) { return b < a; }
template <class A, class B> requires WithNumber<A, B> constexpr bool operator<=(A a, B b) { return !(b < a); }
template <class A, class B> requires WithNumber<A, B> constexpr bool operator>=(A a, B b) { return !(a < b); }
template <class A, class B> requires WithNumber<A, B>
constexpr std::strong_ordering operator<=>(A a, B b) {
  return a == b ? std::strong_ordering::equal : a < b ? std::strong_ordering::less : std::strong_ordering::greater;
}

template <class A, class B> requires WithNumber<A, B>
constexpr Number operator+(A a, B b) { return computed(Operation::kAdd, a, b); }
template <class A, class B> requires WithNumber<A, B>
constexpr Number operator-(A a, B b) { return computed(Operation::kSubtract, a, b); }
template <class A, class B> requires WithNumber<A, B>
constexpr Number operator*(A a, B b) { return computed(Operation::kMultiply, a, b); }
template <class A, class B> requires WithNumber<A, B>
constexpr Number operator/(A a, B b) { return computed(Operation::kDivide, a, b); }
template <class A, class B> requires WithNumber<A, B>
constexpr Number operator%(A a, B b) { return computed(Operation::kRemainder, a, b); }
template <class A, class B> requires WithNumber<A, B>
Number operator<<(A, B) { return refused<Number>("a Count is shifted; multiply it, and keep ids in a ProcessSet"); }

template <Integer B> constexpr Number& operator+=(Number& a, B b) { return a = a + b; }
template <Integer B> constexpr Number& operator-=(Number& a, B b) { return a = a - b; }
template <Integer B> constexpr Number& operator*=(Number& a, B b) { return a = a * b; }
template <Integer B> constexpr Number& operator/=(Number& a, B b) { return a = a / b; }
template <Integer B> constexpr Number& operator%=(Number& a, B b) { return a = a % b; }
constexpr Number& operator++(Number& a) { return a += 1; }
constexpr Number& operator--(Number& a) { return a -= 1; }
constexpr Number operator++(Number& a, int) { return std::exchange(a, a + 1); }
constexpr Number operator--(Number& a, int) { return std::exchange(a, a - 1); }
constexpr Number::operator bool() const { return *this > 0; }
// clang-format on

struct Id {
  Number value;

  operator ProcessId() const { return {value}; }
  friend constexpr bool operator==(Id a, Id b) { return a.value == b.value; }
  friend constexpr std::strong_ordering operator<=>(Id a, Id b) { return a.value <=> b.value; }
};

class Set {
 public:
  Set() = default;
  Set(std::initializer_list<Id> ids) {
    for (const Id id : ids) insert(id);
  }
  Set(const ProcessSet&) { refused<void>(kForeign); }
  operator ProcessSet() const { return refused<ProcessSet>(kForeign); }

  static Set of(Tally::Base base) {
    Set set;
    set.tally_.base = base;
    return set;
  }
  static Set first(Number n) {
    runtime->require_n(n.operand());
    return of(Tally::Base::kAll);
  }

  bool insert(Id id) {
    const bool is_new = !contains(id);
    runtime->put(tally_, id.value.operand(), true);
    return is_new;
  }
  void erase(Id id) { runtime->put(tally_, id.value.operand(), false); }
  bool contains(Id id) const { return runtime->contains(tally_, id.value.operand()); }
  Number size() const { return Number::of(runtime->size_of(tally_)); }
  bool empty() const { return runtime->is_empty(tally_); }

  // For the loops of the standard problems, which only ask whether some member has not decided.
  template <class F>
  void for_some_member(const F& visit) const {
    if (Operand id; runtime->pick_member(tally_, id)) visit(Id{Number::of(id)});
  }

  template <class F>
  void for_each(F&&) const {
    refused<void>(kWhole);
  }
  static std::size_t word_count() { return refused<std::size_t>(kWhole); }
  static std::uint64_t word(std::size_t) { return refused<std::uint64_t>(kWhole); }
  static void append_word(std::size_t, std::uint64_t) { refused<void>(kWhole); }
  friend bool operator==(const Set&, const Set&) { return refused<bool>(kWhole); }
  friend std::strong_ordering operator<=>(const Set&, const Set&) { return refused<std::strong_ordering>(kWhole); }

 private:
  static constexpr const char* kWhole =
      "a ProcessSet is looped over or compared as a whole; use contains(), size() and empty()";
  static constexpr const char* kForeign =
      "a ProcessSet goes to or from a part of Parley that is not followed; use contains(), size() and empty()";

  Tally tally_;
};

inline constexpr const char* kLoopOverTable =
    "a PerProcess is looped over or compared as a whole; use [] and std::count(table.begin(), table.end(), value)";

// Only std::count can use it.
template <class T>
struct Cursor {
  using iterator_category = std::forward_iterator_tag;
  using difference_type = std::ptrdiff_t;
  using value_type = std::remove_const_t<T>;
  using reference = T&;
  using pointer = T*;

  const Tally* table = nullptr;
  bool is_end = false;

  T& operator*() const { return refused<T&>(kLoopOverTable); }
  T* operator->() const { return refused<T*>(kLoopOverTable); }
  Cursor& operator++() { return refused<Cursor&>(kLoopOverTable); }
  Cursor operator++(int) { return refused<Cursor>(kLoopOverTable); }
  friend bool operator==(Cursor, Cursor) { return refused<bool>(kLoopOverTable); }
};

template <class T>
class Table {
 public:
  Table() = default;
  explicit Table(Number n, T value = T{}) : tally_{Tally::Base::kAll, {kOps<T>, std::addressof(value)}} {
    runtime->require_n(n.operand());
  }

  T& operator[](Id id) { return *static_cast<T*>(runtime->entry(tally_, id.value.operand())); }
  const T& operator[](Id id) const { return *static_cast<const T*>(runtime->entry(tally_, id.value.operand())); }
  Number size() const { return Number::of(runtime->size_of(Tally{tally_.base})); }
  bool contains(Id id) const { return runtime->contains(Tally{tally_.base}, id.value.operand()); }

  Cursor<T> begin() { return {&tally_, false}; }
  Cursor<T> end() { return {&tally_, true}; }
  Cursor<const T> begin() const { return {&tally_, false}; }
  Cursor<const T> end() const { return {&tally_, true}; }

  std::vector<T>& values() const { return refused<std::vector<T>&>(kLoopOverTable); }
  friend bool operator==(const Table&, const Table&) { return refused<bool>(kLoopOverTable); }

 private:
  Tally tally_;
};

template <class T>
constexpr reflect::Type symbolic_type(std::uint8_t which) {
  reflect::Type type;
  type.kind = reflect::Kind::kErased;
  type.slot = which;
  type.size = sizeof(T);
  return type;
}

}  // namespace parley::derive::cpp
// NOLINTEND(google-explicit-constructor)

namespace parley::reflect {

template <>
struct Description<derive::cpp::Number> {
  static constexpr Type kType = derive::cpp::symbolic_type<derive::cpp::Number>(derive::cpp::slot::kCount);
};
template <>
struct Description<derive::cpp::Id> {
  static constexpr Type kType = derive::cpp::symbolic_type<derive::cpp::Id>(derive::cpp::slot::kId);
};
template <>
struct Description<derive::cpp::Set> {
  static constexpr Type kType = derive::cpp::symbolic_type<derive::cpp::Set>(derive::cpp::slot::kSet);
};
template <class T>
struct Description<derive::cpp::Table<T>> {
  static constexpr Type kType = derive::cpp::symbolic_type<derive::cpp::Table<T>>(derive::cpp::slot::kTable);
};

}  // namespace parley::reflect

namespace std {

// Otherwise its max() would be 0.
template <>
struct numeric_limits<parley::derive::cpp::Number> : numeric_limits<uint32_t> {};

template <class T, class Value>
parley::derive::cpp::Number count(parley::derive::cpp::Cursor<T> first, parley::derive::cpp::Cursor<T> last,
                                  const Value& value) {
  namespace cpp = parley::derive::cpp;
  if (first.table != last.table || first.is_end || !last.is_end) cpp::refused<void>(cpp::kLoopOverTable);
  const auto is_counted = [&](const void* entry) -> bool { return *static_cast<const T*>(entry) == value; };
  return cpp::Number::of(cpp::runtime->count(*first.table, is_counted));
}

}  // namespace std
