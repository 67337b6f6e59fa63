// What balances, roots and certificates are: the rules that parties, chain and cheaters share.
#pragma once

#include "protocols/channels/hyperedge/hyperedge.hpp"

namespace parley::hyperedge {

constexpr std::uint32_t quorum(const Config& config) {
  return config.quorum != 0 ? config.quorum : config.n;
}

// Epoch 0: everybody has its deposit.
Root opening(const Config& config);

// A payer spends only what the newest certificate gives it.
inline bool is_funded(const Root& root, ProcessId payer, std::uint64_t amount) {
  return amount <= root.balances[payer];
}

// The root after `before` that covers these leaves, at most one of a payer; none if it would overdraw somebody.
std::optional<Root> following(const Root& before, const PerProcess<std::optional<Leaf>>& leaves);

// Both signed the same leaf, the payer and its payee.
bool is_final(const Config& config, const Final& final);

// The root that enough parties have signed, each once; the opening without signatures; none if it is no certificate.
std::optional<Root> certified(const Config& config, const Certificate& certificate);

}  // namespace parley::hyperedge
