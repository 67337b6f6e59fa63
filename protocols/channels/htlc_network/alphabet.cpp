// What cheaters may say in an exploration of a network of channels.
#include <algorithm>
#include <vector>

#include "protocols/channels/htlc_network/htlc_network.hpp"
#include "protocols/channels/htlc_network/rules.hpp"
#include "protocols/core/enumerate.hpp"

namespace parley::htlc_network {

namespace {

struct Cheater {
  const Config& config;
  const Domain& domain;
  ProcessId self;
  Ends ends;  // of one of its channels, of which the other end is honest

  ProcessId peer() const { return ends.first == self ? ends.second : ends.first; }
};

std::vector<Cheater> cheaters(const Config& config, const Domain& domain) {
  std::vector<Cheater> found;
  for (const Ends& ends : channels_of(config)) {
    const bool is_first = domain.signers.contains(ends.first);
    if (is_first != domain.signers.contains(ends.second))
      found.push_back({config, domain, is_first ? ends.first : ends.second, ends});
  }
  return found;
}

template <class Statement>
Signed<Statement> signed_by(const Domain& domain, ProcessId signer, const Statement& statement) {
  const std::vector<Signed<Statement>> all = signed_by_adversary(domain, statement);
  return *std::find_if(all.begin(), all.end(), [&](const auto& one) { return one.signer() == signer; });
}

// Those of this channel that its honest end has signed.
std::vector<Signed<Ledger>> signed_states(const Cheater& cheater) {
  std::vector<Signed<Ledger>> states;
  for (const Signed<Ledger>& state : seen_by_adversary<Ledger>(cheater.domain))
    if (state.statement().first == cheater.ends.first && state.statement().second == cheater.ends.second)
      states.push_back(state);
  return states;
}

// Locks that cheaters have been offered, each payment once.
std::vector<Lock> offered(const Domain& domain) {
  std::vector<Lock> locks;
  for (const Signed<Ledger>& state : seen_by_adversary<Ledger>(domain))
    for (const Lock& lock : state.statement().locks) {
      const bool is_known =
          std::any_of(locks.begin(), locks.end(), [&](const Lock& known) { return known.payment == lock.payment; });
      if (!is_known && !domain.signers.contains(lock.from)) locks.push_back(lock);
    }
  return locks;
}

// With others' payments, and with one of its own to each party.
std::vector<Add> false_adds(const Cheater& cheater) {
  const Config& config = cheater.config;
  std::vector<Lock> locks = offered(cheater.domain);
  std::erase_if(locks, [&](const Lock& lock) { return cheater.domain.signers.contains(lock.payee); });
  for (std::uint32_t id = routers(config); id < config.n; ++id)
    if (ProcessId{id} != cheater.self)
      locks.push_back({{cheater.self, id, config.amount}, cheater.self, ProcessId{id}, config.amount, 0});
  std::vector<Add> adds;
  for (Lock lock : locks)
    for (lock.expiry = 1; lock.expiry <= config.lifetime; ++lock.expiry) {
      lock.from = cheater.self;
      adds.push_back({lock, {}});
      if (lock.payee != cheater.peer()) adds.back().route = {lock.payee};
    }
  return adds;
}

std::vector<Preimage> preimages(const Cheater& cheater) {
  std::vector<Preimage> known = seen_by_adversary<Receipt>(cheater.domain);
  for (const Lock& lock : offered(cheater.domain))
    if (cheater.domain.signers.contains(lock.payee))
      known.push_back(signed_by(cheater.domain, lock.payee, Receipt{lock.payment}));
  return known;
}

std::vector<Change> false_changes(const Cheater& cheater) {
  std::vector<Change> changes;
  for (const Add& add : false_adds(cheater)) changes.emplace_back(add);
  for (const Preimage& preimage : preimages(cheater)) changes.emplace_back(Fulfil{preimage});
  for (const Lock& lock : offered(cheater.domain)) changes.emplace_back(Fail{lock.payment});
  return changes;
}

void say_to_peer(const Cheater& cheater, std::vector<Protocol::Message>& messages) {
  const std::vector<Change> changes = false_changes(cheater);
  std::vector<Ledger> states{opening(cheater.config, cheater.ends)};
  for (const Signed<Ledger>& state : signed_states(cheater)) states.push_back(state.statement());
  if (cheater.ends.second == cheater.self) {
    for (const Change& change : changes) messages.emplace_back(Request{change});
    for (std::size_t index = 1; index < states.size(); ++index)
      messages.emplace_back(Agreement{signed_by(cheater.domain, cheater.self, states[index])});
    return;
  }
  for (const Ledger& state : states)
    for (const Change& change : changes)
      if (const std::optional<Ledger> next = following(state, change))
        messages.emplace_back(Update{change, signed_by(cheater.domain, cheater.self, *next)});
}

std::vector<Claim> false_claims(const Cheater& cheater) {
  const std::vector<Preimage> known = preimages(cheater);
  std::vector<Certificate> certificates{{}};
  for (const Signed<Ledger>& state : signed_states(cheater)) {
    const Signed<Ledger> own = signed_by(cheater.domain, cheater.self, state.statement());
    certificates.push_back(cheater.ends.first == cheater.self ? Certificate{own, state} : Certificate{state, own});
  }
  std::vector<Claim> claims;
  for (const Certificate& certificate : certificates) {
    claims.push_back({cheater.peer(), certificate, {}});
    if (!known.empty()) claims.push_back({cheater.peer(), certificate, known});
  }
  return claims;
}

}  // namespace

// Answers are for any block, so that each counts. A cheater with several channels may send several in one block.
std::vector<Protocol::Message> Protocol::alphabet(const Config& config, const Domain& domain) {
  std::vector<Message> messages{Answer{config.lifetime + 1, {}}};
  for (const Cheater& cheater : cheaters(config, domain)) {
    say_to_peer(cheater, messages);
    for (const Claim& claim : false_claims(cheater)) messages.emplace_back(Answer{0, {claim}});
  }
  return messages;
}

}  // namespace parley::htlc_network
