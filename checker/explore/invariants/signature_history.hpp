// Keeps what a process has signed as a part of its local state, so that a search can judge signs_once.
#pragma once

#include <unordered_map>

#include "net/world/signature_log.hpp"
#include "protocols/core/added.hpp"
#include "protocols/core/enumerate.hpp"

namespace parley::explore {

class SignatureHistory {
 public:
  // Takes no bytes while it is empty, as in the checkpoints of a search without such an invariant.
  using Log = Added<world::SignatureLog>;

  // `rules` must outlive this object.
  explicit SignatureHistory(const world::SignatureRules& rules) : rules_(rules) {}

  // Returns the invariants that the step breaks.
  template <class P>
  PropertySet add_sent(ProcessId self, const Effects<P>& effects, Log& log) {
    PropertySet broken;
    for (const parley::Effect<P>& effect : effects)
      if (const auto* message = world::SignatureRules::message_in<P>(effect); message != nullptr && !rules_.empty())
        broken = broken | add(self, reflect::const_ref(*message), log);
    return broken;
  }

  // The log of `target` after the renaming.
  Log renamed(const Log& log, const Renaming& renaming, ProcessId target);

 private:
  PropertySet add(ProcessId self, reflect::ConstRef message, Log& log);

  const world::SignatureRules& rules_;
  std::unordered_map<std::uint64_t, std::pair<const reflect::Type*, Bytes>> values_;  // by the hash of their content
};

}  // namespace parley::explore
