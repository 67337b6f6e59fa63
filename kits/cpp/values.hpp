// The types of messages, outputs and views, and their encoding.
#pragma once

#include <array>
#include <bit>
#include <compare>
#include <limits>
#include <set>
#include <utility>
#include <variant>

#include "fields.hpp"
#include "wire.hpp"

namespace parley::kit {

// A process. The servers are 0 to n - 1.
struct Id {
  std::uint32_t value = 0;

  friend auto operator<=>(const Id&, const Id&) = default;
};

using Bytes = std::vector<std::uint8_t>;
using Digest = std::array<std::uint8_t, 32>;

// A struct with a verified signature. Parley refuses a node that sends one of another process without having received
// it.
template <class T>
struct Signed {
  T body;
  Id signer;

  friend auto operator<=>(const Signed&, const Signed&) = default;
};

// A struct with a signature that the library must verify itself. The adversary may name any signer, but has only the
// keys of faulty processes.
template <class T>
struct Claimed {
  T body;
  Id signer;  // as the message says
  Id key;     // with whose key it was made

  // For the library's callback that verifies. An adapter that called it earlier would hide a forgotten check.
  bool is_valid() const { return signer == key; }
  friend auto operator<=>(const Claimed&, const Claimed&) = default;
};

namespace detail {

template <class T>
struct Codec;

template <class T>
std::string name_of() {
  return plain_name(demangled(typeid(T).name()));
}

template <class T>
std::size_t declare(Types& types) {
  const auto [at, is_new] = types.known.try_emplace(typeid(T));
  if (is_new) at->second = Codec<T>::describe(types);
  if (!at->second) refuse(name_of<T>() + " contains itself, which is not supported");
  return *at->second;
}

template <class T>
void put(std::string& out, const T& value) {
  Codec<T>::write(out, value);
}

// Into a default value.
template <class T>
void get(Reader& in, T& value) {
  Codec<T>::read(in, value);
}

template <class T>
T take(Reader& in) {
  T value{};
  get(in, value);
  return value;
}

template <class T>
std::string encoding_of(const T& value) {
  std::string out;
  put(out, value);
  return out;
}

template <class T>
T load(std::string_view bytes) {
  Reader in{bytes};
  return take<T>(in);
}

template <class Tuple>
void put_all(std::string& out, const Tuple& parts) {
  std::apply([&](const auto&... part) { (put(out, part), ...); }, parts);
}

template <class Tuple>
void get_all(Reader& in, Tuple&& parts) {
  std::apply([&](auto&... part) { (get(in, part), ...); }, parts);
}

template <class T>
struct Codec {
  static_assert(std::is_aggregate_v<T> && std::is_class_v<T>,
                "Parley cannot encode this type; convert it to a plain struct (docs/kits.md lists the types)");

  static std::size_t describe(Types& types) {
    using Fields = decltype(fields_of(std::declval<T&>()));
    return [&]<std::size_t... kIndex>(std::index_sequence<kIndex...>) {
      Declared made{"struct", {}, name_of<T>()};
      (made.parts.push_back(declare<std::remove_cvref_t<std::tuple_element_t<kIndex, Fields>>>(types)), ...);
      (made.names.push_back(field_name<T, kIndex>()), ...);
      return types.add(std::move(made));
    }
    (std::make_index_sequence<std::tuple_size_v<Fields>>());
  }
  static void write(std::string& out, const T& value) { put_all(out, fields_of(value)); }
  static void read(Reader& in, T& value) { get_all(in, fields_of(value)); }
};

template <>
struct Codec<bool> {
  static std::size_t describe(Types& types) { return types.add({"bool"}); }
  static void write(std::string& out, bool value) { put_number(out, value ? 1 : 0); }
  static void read(Reader& in, bool& value) { value = in.below(2) == 1; }
};

template <std::integral T>
struct Codec<T> {
  static std::size_t describe(Types& types) {
    return types.add({(std::is_signed_v<T> ? "int" : "nat") + (sizeof(T) == 8 ? "" : std::to_string(8 * sizeof(T)))});
  }
  static void write(std::string& out, T value) {
    if constexpr (sizeof(T) == 1) {
      out += static_cast<char>(value);
    } else if constexpr (std::is_signed_v<T>) {
      put_number(out, static_cast<std::uint64_t>(value) << 1 ^ (value < 0 ? ~std::uint64_t{0} : 0));
    } else {
      put_number(out, value);
    }
  }
  static void read(Reader& in, T& value) {
    const std::uint64_t number = sizeof(T) == 1 ? in.byte() : in.number();
    value = static_cast<T>(sizeof(T) > 1 && std::is_signed_v<T> ? number >> 1 ^ -(number & 1) : number);
  }
};

// A real decoder may give any number, so the adversary does too.
template <class T>
requires std::is_enum_v<T>
struct Codec<T> {
  using Number = std::underlying_type_t<T>;

  static std::size_t describe(Types& types) { return declare<Number>(types); }
  static void write(std::string& out, T value) { put(out, static_cast<Number>(value)); }
  static void read(Reader& in, T& value) { value = static_cast<T>(take<Number>(in)); }
};

template <std::floating_point T>
struct Codec<T> {
  static std::int64_t ordered(std::int64_t bits) { return bits < 0 ? bits ^ INT64_MAX : bits; }

  static std::size_t describe(Types& types) { return types.add({"float"}); }
  static void write(std::string& out, T value) { put(out, ordered(std::bit_cast<std::int64_t>(double{value}))); }
  static void read(Reader& in, T& value) {
    const std::int64_t bits = ordered(take<std::int64_t>(in));
    value = static_cast<T>(std::bit_cast<double>(bits));
    in.is_impossible |= std::bit_cast<std::int64_t>(double{value}) != bits;
  }
};

template <>
struct Codec<Id> {
  static std::size_t describe(Types& types) { return types.add({"id"}); }
  static void write(std::string& out, Id id) { put(out, id.value); }
  static void read(Reader& in, Id& id) { get(in, id.value); }
};

template <class T>
requires std::same_as<T, std::string> || std::same_as<T, Bytes>
struct Codec<T> {
  static std::size_t describe(Types& types) { return types.add({std::same_as<T, Bytes> ? "bytes" : "str"}); }
  static void write(std::string& out, const T& value) {
    put_blob(out, {reinterpret_cast<const char*>(value.data()), value.size()});
  }
  static void read(Reader& in, T& value) {
    const std::string_view blob = in.blob();
    value.assign(blob.begin(), blob.end());
  }
};

template <class T, std::size_t kSize>
struct Codec<std::array<T, kSize>> {
  static std::size_t describe(Types& types) {
    if (std::same_as<std::array<T, kSize>, Digest>) return types.add({"digest"});
    return types.add({"tuple", std::vector(kSize, declare<T>(types))});
  }
  static void write(std::string& out, const std::array<T, kSize>& all) {
    for (const T& one : all) put(out, one);
  }
  static void read(Reader& in, std::array<T, kSize>& all) {
    for (T& one : all) get(in, one);
  }
};

template <class First, class Second>
struct Codec<std::pair<First, Second>> {
  static std::size_t describe(Types& types) {
    const std::size_t first = declare<First>(types);
    return types.add({"tuple", {first, declare<Second>(types)}});
  }
  static void write(std::string& out, const std::pair<First, Second>& both) { put_all(out, both); }
  static void read(Reader& in, std::pair<First, Second>& both) { get_all(in, both); }
};

template <class Container, class Element>
struct CodecOfElements {
  static void write(std::string& out, const Container& all) {
    put_number(out, all.size());
    for (const auto& one : all) put<Element>(out, one);
  }
  static void read(Reader& in, Container& all) {
    all.clear();
    for (std::uint64_t left = in.count(); left > 0 && !in.has_failed; --left) all.insert(all.end(), take<Element>(in));
  }
};

template <class T>
requires(!std::same_as<T, std::uint8_t>) struct Codec<std::vector<T>> : CodecOfElements<std::vector<T>, T> {
  static std::size_t describe(Types& types) { return types.add({"list", {declare<T>(types)}}); }
};

template <class T>
struct Codec<std::set<T>> : CodecOfElements<std::set<T>, T> {
  static std::size_t describe(Types& types) { return types.add({"set", {declare<T>(types)}}); }
};

template <class Key, class Value>
struct Codec<std::map<Key, Value>> : CodecOfElements<std::map<Key, Value>, std::pair<Key, Value>> {
  static std::size_t describe(Types& types) {
    const std::size_t key = declare<Key>(types);
    return types.add({"map", {key, declare<Value>(types)}});
  }
};

template <class T>
struct Codec<std::optional<T>> {
  static std::size_t describe(Types& types) { return types.add({"optional", {declare<T>(types)}}); }
  static void write(std::string& out, const std::optional<T>& value) {
    put(out, value.has_value());
    if (value) put(out, *value);
  }
  static void read(Reader& in, std::optional<T>& value) {
    value.reset();
    if (take<bool>(in)) value = take<T>(in);
  }
};

template <class... Alternatives>
struct Codec<std::variant<Alternatives...>> {
  using Union = std::variant<Alternatives...>;

  static std::size_t describe(Types& types) {
    Declared made{"union"};
    (made.parts.push_back(declare<Alternatives>(types)), ...);
    return types.add(std::move(made));
  }
  static void write(std::string& out, const Union& value) {
    put_number(out, value.index());
    std::visit([&](const auto& one) { put(out, one); }, value);
  }
  static void read(Reader& in, Union& value) {
    std::uint64_t before = in.below(sizeof...(Alternatives));
    ((before-- == 0 ? get(in, value.template emplace<Alternatives>()) : void()), ...);
  }
};

template <class T>
struct Codec<Signed<T>> {
  static std::size_t describe(Types& types) { return types.add({"signed", {declare<T>(types)}}); }
  static void write(std::string& out, const Signed<T>& value) {
    put_all(out, std::tie(value.body, value.signer));
    put_blob(out, {});
  }
  static void read(Reader& in, Signed<T>& value) {
    get_all(in, std::tie(value.body, value.signer));
    in.blob();
  }
};

// Parley sees the body with the further field posing_as, signed by the owner of the key.
template <class T>
struct Codec<Claimed<T>> {
  static std::size_t describe(Types& types) {
    const std::size_t body = declare<T>(types);
    Declared wider = types.all[body];
    wider.parts.push_back(declare<std::optional<Id>>(types));
    wider.names.emplace_back("posing_as");
    return types.add({"signed", {types.add(std::move(wider))}});
  }
  static void write(std::string& out, const Claimed<T>& value) {
    const std::optional<Id> posing_as = value.is_valid() ? std::nullopt : std::optional(value.signer);
    put_all(out, std::tie(value.body, posing_as, value.key));
    put_blob(out, {});
  }
  static void read(Reader& in, Claimed<T>& value) {
    std::optional<Id> posing_as;
    get_all(in, std::tie(value.body, posing_as, value.key));
    in.blob();
    value.signer = posing_as.value_or(value.key);
    in.is_impossible |= posing_as == value.key;  // it could not be sent on as it came
  }
};

}  // namespace detail

// For a library that takes blocks or signatures as bytes.
template <class T>
Bytes encode(const T& value) {
  const std::string bytes = detail::encoding_of(value);
  return {bytes.begin(), bytes.end()};
}

// The inverse of encode; none for any other bytes.
template <class T>
std::optional<T> decode(const Bytes& bytes) {
  detail::Reader in{{reinterpret_cast<const char*>(bytes.data()), bytes.size()}};
  T value = detail::take<T>(in);
  if (in.has_failed || encode(value) != bytes) return std::nullopt;
  return value;
}

}  // namespace parley::kit
