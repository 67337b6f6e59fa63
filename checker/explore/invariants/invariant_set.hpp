// The invariants of a protocol (protocols/core/invariant.hpp) that a search checks, by scope.
#pragma once

#include <array>
#include <optional>
#include <span>

#include "net/world/signature_log.hpp"
#include "protocols/core/invariant.hpp"
#include "support/contain.hpp"

namespace parley::explore {

// As contain(), but std::bad_alloc passes through: a search that fills the memory is not the protocol's fault.
std::optional<Failure> contain_protocol(FunctionRef<void()> work, double hang_seconds = kHangSeconds);

// Safe from any thread.
class InvariantSet {
 public:
  InvariantSet() = default;
  // Invariant number k is property number first + k. Only those among `wanted` are checked.
  InvariantSet(const void* config, std::span<const Invariant> invariants, std::size_t first, PropertySet wanted);

  PropertySet of(InvariantScope scope) const { return by_scope_[static_cast<std::size_t>(scope)]; }
  // Those that read several processes.
  PropertySet joint() const { return of(InvariantScope::kPair) | of(InvariantScope::kAll); }

  const world::SignatureRules& signature_rules() const { return signature_rules_; }

  // Fills in the configuration. An invariant that does not return is violated.
  PropertySet violated(InvariantScope scope, InvariantInput input) const;

 private:
  const void* config_ = nullptr;
  std::span<const Invariant> invariants_;
  std::size_t first_ = 0;
  std::array<PropertySet, 5> by_scope_{};
  world::SignatureRules signature_rules_;
};

}  // namespace parley::explore
