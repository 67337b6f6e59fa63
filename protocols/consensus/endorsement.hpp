// For invariants: how many replicas stand behind a statement. It does not call the rules that the handlers use, so that
// a mistake in those shows.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/core/signed.hpp"

namespace parley::consensus {

template <class Statement>
ProcessSet endorsers(std::uint32_t n, const std::vector<Signed<Statement>>& signatures, const Statement& statement) {
  ProcessSet signers;
  for (const Signed<Statement>& signature : signatures)
    if (signature.signer().value < n && signature.statement() == statement) signers.insert(signature.signer());
  return signers;
}

}  // namespace parley::consensus
