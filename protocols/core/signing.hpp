// The bytes that a real signature covers: protocol, domain, signer, statement. Two protocols may have statements of one
// name and shape, and a process may run both with one key.
//
// The domain tells types of statements apart. The short domain is the type's bare name. A type that involves a
// template, or shares that name with another one in the protocol's messages, is signed under its exact domain: its
// mangled name, on which GCC and Clang agree. A node accepts either, so stored signatures stay valid, also when a
// namesake comes or goes. That confuses no new signatures, as no correct process signs under a shared short domain.
#pragma once

#include <optional>
#include <span>
#include <typeinfo>
#include <vector>

#include "protocols/core/codec.hpp"

namespace parley {

// Every Signed<T> that a protocol's messages can hold.
using SignedTypes = std::vector<const reflect::Type*>;

// Signs the canonical bytes of a statement with the key of the process whose step it is. Without one, signatures are
// symbolic (signed.hpp).
struct SigningKey {
  const void* key = nullptr;
  std::vector<std::uint8_t> (*sign)(const void* key, std::span<const std::byte> statement) = nullptr;
  const SignedTypes* signed_types = nullptr;
};

namespace reflect {

struct StatementType {
  std::string_view name;
  std::string_view qualified_name;
  const std::type_info* identity = nullptr;
};

Bytes signature_prefix(std::string_view protocol, std::string_view domain, ProcessId signer);
Bytes signature_prefix(std::string_view protocol, const StatementType& type, ProcessId signer, const SignedTypes* all);
// signed_bytes of a described value.
Bytes covered_bytes(std::string_view protocol, const SignedView& value, const SignedTypes* all = nullptr);
// The same under the type's other domain, if it has one.
std::optional<Bytes> formerly_covered_bytes(std::string_view protocol, const SignedView& value, const SignedTypes* all);

}  // namespace reflect

template <class T>
Bytes signed_bytes(std::string_view protocol, const T& statement, ProcessId signer, const SignedTypes* all = nullptr) {
  constexpr reflect::StatementType kType{names::type_name<T>(),
                                         names::detail::argument_of(names::detail::pretty_type<T>()), &typeid(T)};
  Bytes bytes = reflect::signature_prefix(protocol, kType, signer, all);
  encode_part(statement, bytes);
  return bytes;
}

}  // namespace parley
