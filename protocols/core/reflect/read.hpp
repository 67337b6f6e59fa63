// The field walk over a described value, for visitors that only read and ignore field names: hashing, encoding and
// the like give the same result as on the typed value.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocols/core/added.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::reflect {

namespace detail {

enum class AnyEnumerator : std::uint64_t {};

// Stands in for a container, an optional or a variant.
struct Counted {
  std::size_t count;

  std::size_t size() const { return count; }
  std::size_t index() const { return count; }
  bool has_value() const { return count != 0; }
};

template <class Visitor>
void read_scalar(Visitor& visitor, ConstRef value) {
  const Type& type = *value.type;
  const std::uint64_t raw = load(value);
  const auto visit = [&](const auto typed) { visitor.scalar(typed); };
  if (type.kind == Kind::kBool) return visit(raw != 0);
  if (type.kind == Kind::kEnum) return visit(AnyEnumerator{raw});
  if (type.size > 1) return type.is_signed ? visit(static_cast<std::int64_t>(raw)) : visit(raw);
  type.is_signed ? visit(static_cast<std::int8_t>(raw)) : visit(static_cast<std::uint8_t>(raw));
}

template <class Visitor>
void read_byte_array(Visitor& visitor, std::span<const std::uint8_t> bytes) {
  if constexpr (requires { visitor.byte_array(bytes); }) {
    visitor.byte_array(bytes);
  } else {
    for (const std::uint8_t byte : bytes) visitor.scalar(byte);
  }
}

}  // namespace detail

template <class Visitor>
void read(Visitor& visitor, ConstRef value) {
  const Type& type = *value.type;
  if (type.kind <= Kind::kEnum) return detail::read_scalar(visitor, value);
  if (type.kind == Kind::kProcess) return visitor.process(as<ProcessId>(value));
  if (type.kind == Kind::kProcessSet) return visitor.process_set(as<ProcessSet>(value));
  if (type.is_leaf()) return with_blob(value, [&](const auto& blob) { visitor.blob(blob); });
  if (is_byte_table(type)) return visitor.blob(as<PerProcess<std::uint8_t>>(value).values());
  if (is_byte_array(type)) return detail::read_byte_array(visitor, packed_bytes(value));
  if (type.is_added) {
    if (type.count(value.data) == 0) return;
    for (const std::uint8_t& byte : kAddedMarker) visitor.scalar(byte);
  } else if (type.reset != nullptr) {
    const detail::Counted counted{type.count(value.data)};
    if (type.kind == Kind::kOptional) {
      visitor.presence(counted);
    } else if (type.kind == Kind::kVariant) {
      visitor.alternative(counted);
    } else {
      visitor.length(counted);
    }
  }
  for_each_part(value, [&](ConstRef part) { read(visitor, part); });
}

}  // namespace parley::reflect
