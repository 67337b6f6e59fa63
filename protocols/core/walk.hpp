// The field walk: the one place that knows the shape of states, messages, timers, outputs and durable records.
// Hash, equality and encoding follow it at compile time; decoding, printing, renaming and mutation interpret a
// description derived from it (reflect/describe.hpp). None is written by hand, so none can forget a field.
//
// Walkable types: bool, integers, enumerations, ProcessId, ProcessSet, PerProcess<T>, Signed<T>, std::string,
// std::vector, boost small_vector/static_vector, std::array, std::optional, Boxed<T>, std::variant, std::map, std::set,
// std::deque, std::pair, std::tuple, std::chrono durations, and classes of walkable fields (reflect/fields.hpp).
// With parley/protobuf.hpp, generated Protobuf messages are walkable too.
// Rejected at compile time, with the reason: pointers, references, floating point, unordered containers, unions,
// built-in arrays, virtual functions, and base classes or private members without a list of the fields.
//
// A visitor offers (T is const for visitors that only read):
//   scalar(T&)         bool, integer or enumeration
//   process(T&)        a ProcessId
//   process_set(T&)    a ProcessSet
//   blob(T&)           a std::string or a std::vector<std::uint8_t>: bytes as a whole
//   length(T&)         before the elements of a sequence; a reader resizes it here
//   presence(T&)       before the value of an optional; a reader engages or clears it here
//   alternative(T&)    before the value of a variant; a reader selects the alternative here
//   ordered(T&)        a std::map or std::set as a whole (its keys are constant in place)
//   per_process(T&)    a PerProcess<T> as a whole
//   signed_value(T&)   a Signed<T> as a whole; by default readers see its parts and writers leave it alone
//   begin_fields<T>(), field(name), end_fields() around the fields of an aggregate
// Visitors derive from VisitorDefaults and override what they need.
#pragma once

#include "protocols/core/walkable.hpp"

namespace parley {

template <class Visitor, class T>
constexpr void walk(Visitor& visitor, T& value);

namespace walk_detail {

struct FieldName {
  char text[64]{};
  constexpr explicit FieldName(std::string_view name) { name.copy(text, sizeof text - 1); }
};

// Its arguments put the field into the compiler's message (modules/compiled/diagnostics.hpp).
template <FieldName kRefusedField, class Owner, class Visitor, class T>
constexpr void walk_refused(Visitor& visitor, T& value) {
  walk(visitor, value);
}

template <class Owner, std::size_t Index, class Visitor, class T>
[[gnu::always_inline]] constexpr void walk_field(Visitor& visitor, T& value) {
  visitor.template field<Owner, Index>();
  if constexpr (is_refused<std::remove_const_t<T>>()) {
    walk_refused<FieldName(names::field_name<Owner, Index>()), Owner>(visitor, value);
  } else {
    walk(visitor, value);
  }
}

template <class Visitor, class T>
constexpr void walk_fields(Visitor& visitor, T& value) {
  using Plain = std::remove_const_t<T>;
  if constexpr (has_fields<Plain>()) {
    visitor.template begin_fields<Plain>();
    [&]<std::size_t... Index>(std::index_sequence<Index...>) {
      (walk_field<Plain, Index>(visitor, field_at<Index>(value)), ...);
    }
    (std::make_index_sequence<count_fields<Plain>()>{});
    visitor.template end_fields<Plain>();
  }
}

template <class Visitor, class T>
constexpr void walk_container(Visitor& visitor, T& value) {
  using Plain = std::remove_const_t<T>;
  if constexpr (kIsSequence<Plain>) {
    visitor.length(value);
    for (auto& element : value) walk(visitor, element);
    visitor.end_sequence();
  } else if constexpr (kIsArray<Plain>) {
    visitor.begin_array();
    for (auto& element : value) walk(visitor, element);
    visitor.end_sequence();
  } else if constexpr (kIsAdded<Plain> && std::is_const_v<T>) {
    if (!value) return;
    for (const std::uint8_t& byte : kAddedMarker) visitor.scalar(byte);
    walk(visitor, *value);
  } else if constexpr (kIsOptional<Plain>) {
    visitor.presence(value);
    if (value) walk(visitor, *value);
  } else if constexpr (kIsVariant<Plain>) {
    visitor.alternative(value);
    std::visit([&](auto& chosen) { walk(visitor, chosen); }, value);
  } else {
    std::apply([&](auto&... part) { (walk(visitor, part), ...); }, value);
  }
}

}  // namespace walk_detail

// Visits `value` and everything in it, fields in order of declaration.
template <class Visitor, class T>
constexpr void walk(Visitor& visitor, T& value) {
  using Plain = std::remove_const_t<T>;
  using namespace walk_detail;
  reject_unwalkable<Plain>();
  if constexpr (kIsScalar<Plain>) {
    visitor.scalar(value);
  } else if constexpr (ChronoDuration<Plain>) {
    std::conditional_t<std::is_const_v<T>, const typename T::rep, typename T::rep> count = value.count();
    walk(visitor, count);
    if constexpr (!std::is_const_v<T>) value = T(count);
  } else if constexpr (std::is_same_v<Plain, ProcessId>) {
    visitor.process(value);
  } else if constexpr (std::is_same_v<Plain, ProcessSet>) {
    visitor.process_set(value);
  } else if constexpr (kIsBlob<Plain>) {
    visitor.blob(value);
  } else if constexpr (kIsOrdered<Plain>) {
    if constexpr (HasStatefulOrder<Plain>) require_default_order(value);
    visitor.ordered(value);
  } else if constexpr (kIsPerProcess<Plain>) {
    visitor.per_process(value);
  } else if constexpr (kIsSigned<Plain>) {
    visitor.signed_value(value);
  } else if constexpr (IsErased<Plain>) {
    static_assert(std::is_const_v<T>, "Parley: an erased value is changed through its description");
    value.walk_parts(visitor);
  } else if constexpr (HasProtobufWalk<Plain>) {
    ProtobufWalk<Plain>::visit(visitor, value);
  } else if constexpr (kIsSequence<Plain> || kIsArray<Plain> || kIsOptional<Plain> || kIsVariant<Plain> ||
                       kIsPair<Plain>) {
    walk_container(visitor, value);
  } else if constexpr (!std::is_pointer_v<Plain> && !std::is_floating_point_v<Plain> && !kIsUnordered<Plain> &&
                       !std::is_union_v<Plain> && !std::is_reference_v<Plain> && !std::is_array_v<Plain> &&
                       !std::is_same_v<Plain, std::vector<bool>>) {
    walk_fields(visitor, value);
  }
}

// What a visitor does where it has nothing of its own to do. `Derived` is the visitor (CRTP), so that whole-container
// hooks can walk on with it.
template <class Derived>
struct VisitorDefaults {
  template <class T>
  constexpr void scalar(T&) {}
  template <class T>
  constexpr void process(T&) {}
  template <class T>
  constexpr void process_set(T&) {}
  template <class T>
  constexpr void blob(T&) {}
  template <class T>
  constexpr void length(T&) {}
  template <class T>
  constexpr void presence(T&) {}
  template <class T>
  constexpr void alternative(T&) {}
  constexpr void begin_array() {}
  constexpr void end_sequence() {}
  template <class T>
  constexpr void begin_fields() {}
  template <class T, std::size_t Index>
  constexpr void field() {}
  template <class T>
  constexpr void end_fields() {}

  template <class T>
  constexpr void ordered(T& container) {
    self().length(container);
    for (auto& element : container) walk(self(), element);
    self().end_sequence();
  }
  template <class T>
  constexpr void per_process(T& table) {
    walk(self(), table.values());
  }
  template <class T>
  constexpr void signed_value(T& value) {
    if constexpr (std::is_const_v<T>) value.walk_parts(self());
  }

 private:
  constexpr Derived& self() { return static_cast<Derived&>(*this); }
};

}  // namespace parley
