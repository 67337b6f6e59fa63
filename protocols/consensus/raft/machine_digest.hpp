// The digest by which replicas certify a state of the registers. For a large store it covers the root of the store's
// Merkle tree, so a checkpoint hashes only the pages that changed.
#pragma once

#include "protocols/consensus/digest.hpp"
#include "protocols/consensus/raft/state_machine.hpp"

namespace parley::raft {

consensus::Digest machine_digest(const Machine& machine);

// Also accepts the digest that release 0.1.0 gave a large store: logs may hold a checkpoint certified with it.
bool has_digest(const Machine& machine, const consensus::Digest& digest);

}  // namespace parley::raft
