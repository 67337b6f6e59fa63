// Every value of a walkable type over small domains of its leaves: the alphabet of an adversary that may send anything.
//
// Leaves: bool both; integers the values in play that the type can hold; enumerations all enumerators; ProcessId every
// process; ProcessSet every subset of up to six processes, else the empty set, single processes and all; text and byte
// strings the values in play in decimal. Sequences, sets and maps up to `max_sequence` elements, PerProcess tables
// with all combinations. Signed<T>: what the adversary can sign itself, and what it has seen; nothing else.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/core/codec.hpp"
#include "protocols/core/rename.hpp"
#include "protocols/core/signed.hpp"
#include "protocols/core/walk.hpp"
#include "support/error.hpp"

namespace parley {

// A signed value that the adversary has seen: its type and its canonical bytes.
struct KnownStatement {
  std::string_view type;
  Bytes bytes;
  friend bool operator==(const KnownStatement&, const KnownStatement&) = default;
};

// Renames process ids in the canonical bytes of a signed value of that type.
struct StatementRenaming {
  const reflect::Type* type = nullptr;
  Bytes operator()(const Bytes& bytes, const Renaming& renaming) const;
};

template <class T>
constexpr std::string_view statement_type() {
  return names::detail::argument_of(names::detail::pretty_type<T>());
}

struct Domain {
  std::vector<std::uint64_t> values{0, 1};
  std::uint32_t processes = 0;
  ProcessSet signers;  // whose keys the adversary holds
  std::span<const KnownStatement> known;
  std::size_t max_sequence = 1;
  std::size_t max_count = std::size_t{1} << 14;  // of the values of any one type
};

// What a protocol that lists the alphabet of its adversary itself (`alphabet(config, domain)`) may use of signatures:
// the statement under each of the adversary's keys, and the statements of others that it has seen.
template <class Statement>
std::vector<Signed<Statement>> signed_by_adversary(const Domain& domain, const Statement& statement) {
  std::vector<Signed<Statement>> result;
  domain.signers.for_each([&](ProcessId id) { result.push_back(SignatureAccess::make(statement, id)); });
  return result;
}

template <class Statement>
std::vector<Signed<Statement>> seen_by_adversary(const Domain& domain) {
  std::vector<Signed<Statement>> result;
  for (const KnownStatement& known : domain.known) {
    if (known.type != statement_type<Statement>()) continue;
    auto decoded = decode<Signed<Statement>>(known.bytes);
    if (decoded.value && !domain.signers.contains(decoded.value->signer())) result.push_back(std::move(*decoded.value));
  }
  return result;
}

namespace reflect {
// To be read by assign_bytes.
std::vector<Bytes> enumerate_encodings(const Type& type, const Domain& domain);
}  // namespace reflect

// Throws NotApplicable when a part of T has more than max_count values.
template <class T>
std::vector<T> enumerate(const Domain& domain) {
  std::vector<T> values;
  for (const Bytes& bytes : reflect::enumerate_encodings(reflect::Description<T>::kType, domain)) {
    T value{};
    reflect::assign_bytes(reflect::ref(value), bytes);
    values.push_back(std::move(value));
  }
  return values;
}

// Calls `keep(KnownStatement, StatementRenaming)` for every signed value inside `value`.
template <class T, class Keep>
void collect_statements(const T& value, Keep keep) {
  reflect::for_each_signed(reflect::const_ref(value), [&](const reflect::SignedView& view) {
    keep(KnownStatement{view.whole.type->statement, reflect::bytes_of(view.whole, {std::byte{kCodecVersion}})},
         StatementRenaming{view.whole.type});
  });
}

}  // namespace parley
