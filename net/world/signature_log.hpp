// What correct processes have signed and sent, for the invariant signs_once. It is history, not state: no crash erases
// it, and a signature that never left its process is not in it.
#pragma once

#include <map>
#include <span>

#include "protocols/core/effects.hpp"
#include "protocols/core/invariant.hpp"
#include "protocols/core/signed.hpp"

namespace parley::world {

// For the hash of each slot, the hash of the first statement in it.
using SignatureLog = std::map<std::uint64_t, std::uint64_t>;

struct SentSignature {
  std::size_t property = 0;
  std::uint64_t slot = 0;
  std::uint64_t content = 0;  // covers the slot too
  reflect::ConstRef value = {};
};

class SignatureRules {
 public:
  SignatureRules() = default;
  // Invariant number k is property number first + k. Only those among `wanted` apply.
  SignatureRules(std::span<const Invariant> invariants, std::size_t first, PropertySet wanted);

  bool empty() const { return rules_.empty(); }
  void for_each(ProcessId signer, reflect::ConstRef message, FunctionRef<void(const SentSignature&)> visit) const;

  // Both return the invariants that a signature of `signer` breaks.
  PropertySet add(ProcessId signer, reflect::ConstRef message, SignatureLog& log) const;
  template <class P>
  PropertySet add_sent(ProcessId signer, const Effects<P>& effects, SignatureLog& log) const {
    PropertySet broken;
    for (const Effect<P>& effect : effects)
      if (const auto* message = message_in<P>(effect)) broken = broken | add(signer, reflect::const_ref(*message), log);
    return broken;
  }

  // Null unless the effect sends one.
  template <class P>
  static const typename P::Message* message_in(const Effect<P>& effect) {
    if (const auto* one = std::get_if<Send<P>>(&effect)) return &one->message;
    if (const auto* all = std::get_if<Broadcast<P>>(&effect)) return &all->message;
    const auto* some = std::get_if<Multicast<P>>(&effect);
    return some == nullptr || some->to.empty() ? nullptr : &some->message;
  }

 private:
  std::vector<std::pair<std::size_t, const Invariant*>> rules_;  // by property
};

}  // namespace parley::world
