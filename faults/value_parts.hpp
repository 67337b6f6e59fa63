// The parts of a described value, as the adversary's editors see them.
#pragma once

#include <string_view>

#include "protocols/core/reflect/access.hpp"

namespace parley::faults {

// Smaller integers are taken for counters.
inline constexpr std::uint64_t kLeastHash = std::uint64_t{1} << 24;

// A digest or a key: only equality matters, so it is replaced whole.
inline bool is_opaque(const reflect::Type& type) {
  return type.kind == reflect::Kind::kArray && type.parts[0]->kind == reflect::Kind::kInteger && type.size >= 16;
}

inline bool is_atom(const reflect::Type& type) {
  return type.is_leaf() || is_opaque(type);
}

// An empty struct has only one value.
inline bool has_choice(const reflect::Type& type) {
  return type.is_leaf() || !type.parts.empty();
}

// How many alternatives of a variant the adversary draws from. A released protocol takes offered requests through a
// last alternative without fields, and one more alternative would change what the seeds in its stored traces stand for.
inline std::size_t drawn_alternatives(const reflect::Type& variant) {
  const reflect::Type& last = *variant.parts.back();
  const bool is_appended = variant.parts.size() > 1 && last.name == "OfferedRequest" && !has_choice(last);
  return variant.parts.size() - (is_appended ? 1 : 0);
}

inline Bytes encoding(reflect::Ref value) {
  return reflect::bytes_of(reflect::to_const(value));
}

inline std::size_t count_of(reflect::Ref value) {
  return value.type->count(value.data);
}

// Visits each direct part with the name of the innermost field that holds it.
template <class Void, class Visit>
void for_each_named(reflect::BasicRef<Void> value, std::string_view field, const Visit& visit) {
  if (is_atom(*value.type)) return;
  if (value.type->kind == reflect::Kind::kSigned) return visit(reflect::Fields(value)[0], field);
  std::size_t index = 0;
  reflect::for_each_part(value, [&](reflect::BasicRef<Void> part) {
    visit(part, value.type->kind == reflect::Kind::kStruct ? value.type->names[index++] : field);
  });
}

}  // namespace parley::faults
