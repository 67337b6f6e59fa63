#include "net/world/signature_log.hpp"

namespace parley::world {

SignatureRules::SignatureRules(std::span<const Invariant> invariants, std::size_t first, PropertySet wanted) {
  for (std::size_t index = 0; index < invariants.size(); ++index)
    if (invariants[index].scope == InvariantScope::kSignature && wanted.contains(first + index))
      rules_.emplace_back(first + index, &invariants[index]);
}

void SignatureRules::for_each(ProcessId signer, reflect::ConstRef message,
                              FunctionRef<void(const SentSignature&)> visit) const {
  reflect::for_each_signed(message, [&](const reflect::SignedView& value) {
    if (value.signer != signer) return;
    for (const auto& [property, invariant] : rules_)
      if (const std::optional<StatementHashes> hashes = invariant->hash_statement(value))
        visit({property, hashes->slot + property, hashes->content + hashes->slot + property, value.whole});
  });
}

PropertySet SignatureRules::add(ProcessId signer, reflect::ConstRef message, SignatureLog& log) const {
  PropertySet broken;
  for_each(signer, message, [&](const SentSignature& sent) {
    if (log.try_emplace(sent.slot, sent.content).first->second != sent.content) broken.insert(sent.property);
  });
  return broken;
}

}  // namespace parley::world
