#include "protocols/core/context.hpp"
#include "protocols/core/reflect/access.hpp"
#include "protocols/core/signed.hpp"

namespace parley::reflect {
namespace {

// Saves a visit of each number in a digest or a vector, and of each entry of a store.
bool holds_only_leaves(const Type& type) {
  if (type.kind == Kind::kOrdered) return type.parts.front()->is_leaf() && type.parts.back()->is_leaf();
  return type.is_leaf() || (type.parts.size() == 1 && type.parts[0]->is_leaf());
}

}  // namespace

void strip_signatures(Ref value) {
  for_each_part(value, [](Ref part) {
    if (!holds_only_leaves(*part.type)) strip_signatures(part);
  });
  if (value.type->kind == Kind::kSigned) as<std::vector<std::uint8_t>>(Fields(value)[2]).clear();
}

void for_each_signed(ConstRef value, FunctionRef<void(const SignedView&)> visit) {
  if (value.type->kind == Kind::kSigned) {
    const Fields parts(value);
    visit({value, parts[0], as<ProcessId>(parts[1]), as<std::vector<std::uint8_t>>(parts[2])});
  }
  for_each_part(value, [&](ConstRef part) {
    if (!holds_only_leaves(*part.type)) for_each_signed(part, visit);
  });
}

Bytes signature_prefix(std::string_view protocol, std::string_view statement_type, ProcessId signer) {
  constexpr std::size_t kTypicalBytes = 192;
  Bytes bytes;
  bytes.reserve(kTypicalBytes);
  for (const std::string_view part : {std::string_view("parley-signed-2"), protocol, statement_type}) {
    for (const char c : part) bytes.push_back(static_cast<std::byte>(c));
    bytes.push_back(std::byte{0});
  }
  encode_part(signer, bytes);
  bytes.push_back(std::byte{kCodecVersion});
  return bytes;
}

Bytes covered_bytes(std::string_view protocol, const SignedView& value) {
  return bytes_of(value.statement, signature_prefix(protocol, value.statement.type->name, value.signer));
}

}  // namespace parley::reflect
