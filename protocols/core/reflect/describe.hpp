// Derives the description (type.hpp) of a walkable type, by the classification of the field walk.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <type_traits>
#include <utility>

#include "protocols/core/reflect/field_marker.hpp"
#include "protocols/core/reflect/type.hpp"
#include "protocols/core/walk.hpp"

namespace parley::reflect {

// A static member has an address before it is defined, which lets a type contain itself.
template <class T>
struct Description {
  static const Type kType;
};

template <class T>
Ref ref(T& value) {
  return {&Description<T>::kType, &value};
}
template <class T>
ConstRef const_ref(const T& value) {
  return {&Description<T>::kType, &value};
}

template <class T>
constexpr std::size_t field_count() {
  return walk_detail::count_fields<T>();
}

template <class T, std::size_t... Index>
constexpr std::array<std::string_view, sizeof...(Index)> field_names(std::index_sequence<Index...>) {
  return {names::field_name<T, Index>()...};
}
template <class T>
inline constexpr auto kFieldNames = field_names<T>(std::make_index_sequence<field_count<T>()>{});

template <class E>
constexpr auto enumerator_names() {
  std::array<std::string_view, names::kEnumeratorLimit> all;
  for (std::size_t value = 0; value < all.size(); ++value) all[value] = names::enumerator_name(static_cast<E>(value));
  return all;
}
template <class E>
inline constexpr auto kEnumeratorNames = enumerator_names<E>();

inline std::uint32_t offset_of(const void* part, const void* whole) {
  return static_cast<std::uint32_t>(static_cast<const char*>(part) - static_cast<const char*>(whole));
}

namespace detail {

struct OffsetWriter {
  const void* whole;
  std::uint32_t* next;

  template <class Field>
  void operator()(const Field& field) {
    *next++ = offset_of(&field, whole);
  }
};

template <class... T>
inline constexpr std::array<const Type*, sizeof...(T)> kParts{&Description<std::remove_cvref_t<T>>::kType...};

// Members are instantiated only for the kinds that name them.
template <class T>
struct Access {
  static const T& of(const void* value) { return *static_cast<const T*>(value); }
  static T& of(void* value) { return *static_cast<T*>(value); }
  static auto& list(auto* value) {
    if constexpr (walk_detail::kIsPerProcess<T>) {
      return of(value).values();
    } else {
      return of(value);
    }
  }

  static void fields(const void* value, std::uint32_t* out) {
    [&]<std::size_t... Index>(std::index_sequence<Index...>) {
      ((out[Index] = offset_of(&walk_detail::field_at<Index>(of(value)), value)), ...);
    }
    (std::make_index_sequence<field_count<T>()>{});
  }
  static void pair(const void* value, std::uint32_t* out) {
    std::apply([&](const auto&... part) { ((*out++ = offset_of(&part, value)), ...); }, of(value));
  }
  static void data_bytes(std::byte* mask, std::uint32_t* offsets) {
    T value{};
    fields(&value, offsets);
#if __has_builtin(__builtin_clear_padding)
    // The builtin takes any class only as a variable, so the variable's bytes are borrowed and given back.
    auto* bytes = reinterpret_cast<std::byte*>(&value);
    std::fill_n(mask, sizeof(T), std::byte{0xff});
    std::swap_ranges(mask, mask + sizeof(T), bytes);
    __builtin_clear_padding(&value);
    std::swap_ranges(mask, mask + sizeof(T), bytes);
#else
    std::fill_n(mask, sizeof(T), std::byte{0});
    __builtin_dump_struct(&value, FieldMarker{&value, {mask, sizeof(T)}});
#endif
  }
  static void signed_parts(const void* value, std::uint32_t* out) {
    of(value).for_each_part(OffsetWriter{value, out});
  }
  static void with_temporary(FunctionRef<void(void*)> use) {
    T value;
    use(&value);
  }

  static std::size_t size(const void* value) {
    return of(value).size();
  }
  template <class Void>
  static Void* elements(Void* value) {
    return &*list(value).begin();
  }
  template <class Void>
  static Void* element_at(Void* value, std::size_t index) {
    return &of(value)[index];
  }
  // Constructing anew compiles to far less code than resize().
  static void resize(void* value, std::size_t count) {
    using List = std::remove_reference_t<decltype(list(value))>;
    list(value) = List(count);
  }
  static void erase(void* value, std::size_t index) {
    of(value).erase(std::next(of(value).begin(), static_cast<std::ptrdiff_t>(index)));
  }
  static void swap(void* value, std::size_t a, std::size_t b) {
    std::swap(list(value)[a], list(value)[b]);
  }

  static std::size_t presence(const void* value) {
    return of(value).has_value() ? 1 : 0;
  }
  template <class Void>
  static Void* content(Void* value) {
    return &*of(value);
  }
  static void engage(void* value, std::size_t count) {
    count == 0 ? of(value).reset() : void(of(value).emplace());
  }

  static std::size_t index(const void* value) {
    return of(value).index();
  }
  template <std::size_t... Index>
  static void alternative(const void* value, std::uint32_t* out) {
    const void* active = nullptr;
    static_cast<void>((((active = std::get_if<Index>(&of(value))) != nullptr) || ...));
    out[0] = offset_of(active, value);
  }
  template <std::size_t... Index>
  static void select(void* value, std::size_t wanted) {
    ((Index == wanted ? void(of(value).template emplace<Index>()) : void()), ...);
  }
};

template <class T>
concept Map = requires {
  typename T::mapped_type;
};

template <class T>
struct OrderedAccess {
  static void clear(void* value, std::size_t) { static_cast<T*>(value)->clear(); }

  static void read(const void* value, ReadEntry visit) {
    if constexpr (walk_detail::HasStatefulOrder<T>) walk_detail::require_default_order(*static_cast<const T*>(value));
    for (const auto& entry : *static_cast<const T*>(value)) {
      if constexpr (Map<T>) {
        visit(&entry.first, &entry.second);
      } else {
        visit(&entry, nullptr);
      }
    }
  }

  static void rewrite(void* value, WriteEntry visit) {
    T& container = *static_cast<T*>(value);
    T rewritten;
    while (!container.empty()) {
      auto node = container.extract(container.begin());
      if constexpr (Map<T>) {
        visit(&node.key(), &node.mapped());
      } else {
        visit(&node.value(), nullptr);
      }
      rewritten.insert(std::move(node));
    }
    container.swap(rewritten);
  }

  static bool insert(void* value, WriteEntry fill) {
    T& container = *static_cast<T*>(value);
    typename T::key_type key{};
    std::pair<typename T::iterator, bool> inserted;
    if constexpr (Map<T>) {
      typename T::mapped_type mapped{};
      fill(&key, &mapped);
      inserted = container.emplace(std::move(key), std::move(mapped));
    } else {
      fill(&key, nullptr);
      inserted = container.emplace(std::move(key));
    }
    return inserted.second && ++inserted.first == container.end();
  }
};

template <class T>
constexpr void describe_scalar(Type& type) {
  if constexpr (std::is_enum_v<T>) {
    type.kind = Kind::kEnum;
    type.is_signed = std::is_signed_v<std::underlying_type_t<T>>;
    type.names = names::kEnumerators<T>.names;
    type.values = names::kEnumerators<T>.values;
    type.may_lack_values = !names::kKnowsAllEnumerators<T>;
  } else {
    type.kind = std::is_same_v<T, bool> ? Kind::kBool : Kind::kInteger;
    type.is_signed = std::is_signed_v<T>;
  }
}

template <class T>
constexpr void describe_list(Type& type) {
  type.parts = kParts<decltype(*std::declval<T&>().begin())>;
  type.count = &Access<T>::size;
  type.elements = &Access<T>::template elements<const void>;
  type.mutable_elements = &Access<T>::template elements<void>;
  if constexpr (walk_detail::kIsArray<T>) {
    type.kind = Kind::kArray;
    type.capacity = std::tuple_size_v<T>;
  } else if constexpr (walk_detail::kIsPerProcess<T>) {
    type.kind = Kind::kPerProcess;
    type.reset = &Access<T>::resize;
    type.swap = &Access<T>::swap;
  } else {
    type.kind = Kind::kSequence;
    type.reset = &Access<T>::resize;
    type.erase = &Access<T>::erase;
    if constexpr (walk_detail::kIsBounded<T>) type.capacity = T::static_capacity;
    if constexpr (!requires(T & list) { list.data(); }) {
      type.element_at = &Access<T>::template element_at<const void>;
      type.mutable_element_at = &Access<T>::template element_at<void>;
    }
  }
}

template <class T>
constexpr void describe_optional(Type& type) {
  type.kind = Kind::kOptional;
  type.is_added = walk_detail::kIsAdded<T>;
  type.parts = kParts<typename T::value_type>;
  type.count = &Access<T>::presence;
  type.reset = &Access<T>::engage;
  type.elements = &Access<T>::template content<const void>;
  type.mutable_elements = &Access<T>::template content<void>;
}

template <class T, std::size_t... Index>
constexpr void describe_variant(Type& type, std::index_sequence<Index...>) {
  type.kind = Kind::kVariant;
  type.parts = kParts<std::variant_alternative_t<Index, T>...>;
  type.count = &Access<T>::index;
  type.reset = &Access<T>::template select<Index...>;
  type.offsets = &Access<T>::template alternative<Index...>;
}

template <class T>
constexpr void describe_ordered(Type& type) {
  type.kind = Kind::kOrdered;
  if constexpr (Map<T>) {
    type.parts = kParts<typename T::key_type, typename T::mapped_type>;
  } else {
    type.parts = kParts<typename T::key_type>;
  }
  type.count = &Access<T>::size;
  type.erase = &Access<T>::erase;
  type.reset = &OrderedAccess<T>::clear;
  type.read_entries = &OrderedAccess<T>::read;
  type.rewrite_entries = &OrderedAccess<T>::rewrite;
  type.insert = &OrderedAccess<T>::insert;
}

template <class Statement>
constexpr void describe_signed(Type& type, std::type_identity<Signed<Statement>>) {
  type.kind = Kind::kSigned;
  type.statement = names::detail::argument_of(names::detail::pretty_type<Statement>());
  type.statement_identity = &typeid(Statement);
  type.parts = kParts<Statement, ProcessId, std::vector<std::uint8_t>>;
  type.offsets = &Access<Signed<Statement>>::signed_parts;
  type.with_temporary = &Access<Signed<Statement>>::with_temporary;
}

template <template <class...> class Tuple, class... Part>
constexpr const auto& parts_of_tuple(std::type_identity<Tuple<Part...>>) {
  return kParts<Part...>;
}

// See added.hpp.
template <class T, std::size_t kIndex>
constexpr bool is_unambiguous() {
  using namespace walk_detail;
  if constexpr (!kIsAdded<FieldType<T, kIndex>>) {
    return true;
  } else if constexpr (kIndex + 1 == field_count<T>()) {
    return requires {
      T::kEndsWithAdded;
    };
  } else {
    using Next = FieldType<T, kIndex + 1>;
    return std::is_same_v<Next, bool> || std::is_enum_v<Next> || (std::is_integral_v<Next> && sizeof(Next) > 1) ||
           kIsSequence<Next> || kIsOrdered<Next> || kIsVariant<Next> || (kIsOptional<Next> && !kIsAdded<Next>);
  }
}

template <class T, std::size_t... Index>
constexpr void describe_struct(Type& type, std::index_sequence<Index...>) {
  static_assert(sizeof...(Index) <= kMaxFields);
  static_assert((is_unambiguous<T, Index>() && ...),
                "Parley: an Added field must be followed by a bool, a wider integer, an enumeration or a container");
  type.kind = std::is_same_v<T, ProcessId> ? Kind::kProcess : Kind::kStruct;
  if constexpr (sizeof...(Index) > 0) {
    type.parts = kParts<walk_detail::FieldType<T, Index>...>;
    type.names = kFieldNames<T>;
    type.offsets = &Access<T>::fields;
  }
  if constexpr (walk_detail::IsListed<T> && !std::is_empty_v<T>) type.data_bytes = &Access<T>::data_bytes;
  if constexpr (requires { sizeof(typename T::DigestedType); })
    type.digested = &Description<typename T::DigestedType>::kType;
}

template <class T>
constexpr Type describe() {
  using namespace walk_detail;
  reject_unwalkable<T>();
  Type type;
  type.size = sizeof(T);
  type.alignment = alignof(T);
  type.name = names::type_name<T>();
  if constexpr (kIsScalar<T>) {
    describe_scalar<T>(type);
  } else if constexpr (ChronoDuration<T>) {
    describe_scalar<typename T::rep>(type);
  } else if constexpr (std::is_same_v<T, ProcessSet>) {
    type.kind = Kind::kProcessSet;
  } else if constexpr (kIsBlob<T>) {
    type.kind = std::is_same_v<T, std::string> ? Kind::kString : Kind::kBytes;
  } else if constexpr (kIsSequence<T> || kIsArray<T> || kIsPerProcess<T>) {
    describe_list<T>(type);
  } else if constexpr (kIsOptional<T>) {
    describe_optional<T>(type);
  } else if constexpr (kIsVariant<T>) {
    describe_variant<T>(type, std::make_index_sequence<std::variant_size_v<T>>{});
  } else if constexpr (kIsOrdered<T>) {
    describe_ordered<T>(type);
  } else if constexpr (kIsSigned<T>) {
    describe_signed(type, std::type_identity<T>{});
  } else if constexpr (kIsPair<T>) {
    type.kind = Kind::kPair;
    type.parts = parts_of_tuple(std::type_identity<T>{});
    type.offsets = &Access<T>::pair;
  } else if constexpr (IsErased<T>) {
    type.kind = Kind::kErased;
    type.slot = T::kErasedSlot;
  } else if constexpr (has_fields<T>()) {
    describe_struct<T>(type, std::make_index_sequence<field_count<T>()>{});
  }
  return type;
}

}  // namespace detail

template <class T>
constinit const Type Description<T>::kType = detail::describe<T>();

}  // namespace parley::reflect
