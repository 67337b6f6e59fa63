// Statements with a signature. A Signed<T> that a handler holds is authentic by construction:
//   - in simulation and exploration only Context::sign makes one, for the identity whose step it is, and a visitor that
//     writes passes by it (but for the codec's reader and the renaming of all processes alike): an adversary can replay
//     what it has seen, and no more;
//   - on the wire it carries 64 bytes of Ed25519 over the domain, the signer and the canonical codec of the statement;
//     the runtime verifies every Signed<T> of a message (for_each_signed below) before a handler sees the message.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/core/reflect/describe.hpp"
#include "protocols/core/walk.hpp"

namespace parley {

// The runtimes' key to making and reading signed values; protocols and strategies never name it (a test sees to that).
struct SignatureAccess;

template <class T>
class Signed {
 public:
  Signed() = default;  // an empty value to decode into; not authentic until the runtime has verified it

  const T& statement() const { return statement_; }
  ProcessId signer() const { return signer_; }
  // Empty where signatures are symbolic, 64 bytes on the wire.
  const std::vector<std::uint8_t>& signature() const { return signature_; }

  template <class Visitor>
  constexpr void walk_parts(Visitor& visitor) const {
    for_each_part([&](const auto& part) { walk(visitor, part); });
  }
  template <class Visit>
  constexpr void for_each_part(Visit visit) const {
    visit(statement_);
    visit(signer_);
    visit(signature_);
  }

  friend bool operator==(const Signed&, const Signed&) = default;

 private:
  friend struct SignatureAccess;
  T statement_{};
  ProcessId signer_;
  std::vector<std::uint8_t> signature_;
};

struct SignatureAccess {
  template <class T>
  static Signed<T> make(T statement, ProcessId signer, std::vector<std::uint8_t> signature = {}) {
    Signed<T> value;
    value.statement_ = std::move(statement);
    value.signer_ = signer;
    value.signature_ = std::move(signature);
    return value;
  }

  template <class Visitor, class T>
  static constexpr void walk_parts(Visitor& visitor, Signed<T>& value) {
    walk(visitor, value.statement_);
    walk(visitor, value.signer_);
    walk(visitor, value.signature_);
  }

  // Walks the statement with a visitor that writes, and leaves the signature symbolic.
  template <class Visitor, class T>
  static void make_symbolic(Visitor& visitor, Signed<T>& value) {
    walk(visitor, value.statement_);
    value.signature_.clear();
  }
};

namespace reflect {

struct SignedView {
  ConstRef whole;
  ConstRef statement;
  ProcessId signer;
  const std::vector<std::uint8_t>& signature;
};

// Visits every signed value inside `value`, outer ones first.
void for_each_signed(ConstRef value, FunctionRef<void(const SignedView&)> visit);
void strip_signatures(Ref value);

}  // namespace reflect

// The value as simulation and exploration have it: every signature in it symbolic. Traces hold such values, so that a
// run of real nodes can be carried out again where no key is.
template <class T>
T symbolic(T value) {
  reflect::strip_signatures(reflect::ref(value));
  return value;
}

}  // namespace parley
