// What Byzantine parties do: the named attacks, and the alphabet of an exploration.
#include <algorithm>
#include <vector>

#include "protocols/channels/hyperedge_transfer/rules.hpp"
#include "protocols/core/enumerate.hpp"

namespace parley::hyperedge_transfer {

namespace {

void add_once(std::vector<Root>& roots, const std::optional<Root>& root) {
  if (root && std::ranges::find(roots, *root) == roots.end()) roots.push_back(*root);
}

// The roots that correct members have signed, and their successors, within the epochs of a fault-free run.
std::vector<Root> signable_roots(const Config& config, Edge edge, const Domain& domain) {
  std::vector<Root> seen;
  for (const Signed<Root>& vote : seen_by_adversary<Root>(domain))
    if (vote.statement().edge == edge) add_once(seen, vote.statement());
  std::vector<Root> roots = seen;
  seen.push_back(opening(config, edge));
  for (const Root& root : seen) {
    if (root.epoch >= 2 * config.payments) continue;
    for (std::uint32_t payment = 1; payment <= config.payments; ++payment)
      for (const std::uint64_t amount : {config.amount, config.amount - 1})
        if (amount != 0) add_once(roots, locked(config, root, {payment, amount}));
    if (!root.hold) continue;
    add_once(roots, resolved(root, sender(config, edge)));
    add_once(roots, resolved(root, receiver(config, edge)));
  }
  return roots;
}

std::vector<std::optional<Signed<Receipt>>> receipts_or_none(const Config& config, const Domain& domain) {
  std::vector<std::optional<Signed<Receipt>>> receipts{std::nullopt};
  for (const Signed<Receipt>& receipt : seen_by_adversary<Receipt>(domain)) receipts.emplace_back(receipt);
  for (std::uint32_t payment = 1; payment <= config.payments; ++payment)
    for (const Signed<Receipt>& receipt : signed_by_adversary(domain, Receipt{payment})) receipts.emplace_back(receipt);
  return receipts;
}

// All signatures of members on the root that the adversary has, whether or not they are enough.
Certificate collected(const Config& config, const Root& root, const Domain& domain) {
  Certificate votes = signed_by_adversary(domain, root);
  for (const Signed<Root>& vote : seen_by_adversary<Root>(domain))
    if (vote.statement() == root) votes.push_back(vote);
  std::erase_if(votes, [&](const Signed<Root>& vote) { return !is_member(config, root.edge, vote.signer()); });
  std::ranges::sort(votes, {}, &Signed<Root>::signer);
  return votes;
}

}  // namespace

std::vector<Protocol::Message> Protocol::alphabet(const Config& config, const Domain& domain) {
  std::vector<Message> messages;
  const auto receipts = receipts_or_none(config, domain);
  for (const Edge edge : kEdges) {
    std::vector<Certificate> certificates(1);
    for (const Root& root : signable_roots(config, edge, domain)) {
      certificates.push_back(collected(config, root, domain));
      for (const Signed<Root>& vote : signed_by_adversary(domain, root))
        for (const auto& receipt : receipts)
          if (is_member(config, edge, vote.signer())) messages.emplace_back(Vouch{vote, receipt});
    }
    for (const Certificate& certificate : certificates)
      for (const bool is_answer : {false, true}) messages.emplace_back(Claim{edge, certificate, is_answer});
    for (const auto& receipt : receipts) messages.emplace_back(Resolve{edge, receipt});
  }
  return messages;
}

void OldRoot::rewrite(const Config& /*config*/, const State& /*state*/, Effects<Protocol>& effects,
                      Context<Protocol>& /*context*/) const {
  for (Effect<Protocol>& effect : effects)
    if (auto* send = std::get_if<Send<Protocol>>(&effect))
      if (auto* claim = std::get_if<Claim>(&send->message)) claim->certificate.clear();
}

void LateReceipt::rewrite(const Config& /*config*/, const State& /*state*/, Effects<Protocol>& effects,
                          Context<Protocol>& /*context*/) const {
  for (Effect<Protocol>& effect : effects)
    if (auto* multicast = std::get_if<Multicast<Protocol>>(&effect))
      if (auto* vouch = std::get_if<Vouch>(&multicast->message)) vouch->receipt.reset();
}

}  // namespace parley::hyperedge_transfer
