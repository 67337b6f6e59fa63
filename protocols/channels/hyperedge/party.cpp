// A party's handlers. Whatever it learns may let it consent, sign a root or take up a certificate: `proceed` looks.
#include <algorithm>
#include <utility>

#include "protocols/channels/hyperedge/handlers.hpp"
#include "protocols/channels/hyperedge/rules.hpp"
#include "protocols/channels/planned_payment.hpp"
#include "support/overloaded.hpp"

namespace parley::hyperedge {

namespace {

// What its payer cannot fund when its turn comes, it gives up.
void pay(const Config& config, Party& party, Context<Protocol>& context) {
  const ProcessId self = context.self();
  if (self.value >= payers(config) || party.offered || party.leaves[self]) return;
  const channels::PaymentPlan plan{config.n, config.amount, config.most_amount};
  for (; party.ended < config.payments; ++party.ended) {
    const channels::PlannedPayment payment = plan_payment(plan, self.value, party.ended, config.second_payee, context);
    if (is_funded(party.root, self, payment.amount)) {
      party.offered = Leaf{party.root.covered[self] + 1, ProcessId{payment.payee}, payment.amount};
      context.set_timer(Unanswered{}, Ticks{config.answer_ticks});
      return context.send(party.offered->to, Offer{*party.offered});
    }
    context.emit(problems::PaymentsGivenUp{1});
  }
}

// Who cannot see the money yet, waits for it.
void consent(Party& party, Context<Protocol>& context) {
  for (std::uint32_t id = 0; id < party.offers.size(); ++id) {
    const ProcessId payer{id};
    std::optional<Leaf>& offer = party.offers[payer];
    if (offer && offer->number <= party.root.covered[payer]) offer.reset();
    if (!offer) continue;
    const bool is_next = offer->number == party.root.covered[payer] + 1;
    if (!is_next || !is_funded(party.root, payer, offer->amount) || party.forked.contains(payer)) continue;
    party.consented[payer] = offer->number;
    context.send(payer, Agreement{context.sign(Consent{payer, *offer})});
    offer.reset();
  }
}

// Whether the party holds the leaves that `root` covers and its own does not.
bool holds_leaves_of(const Party& party, const Root& root) {
  for (std::uint32_t id = 0; id < party.leaves.size(); ++id) {
    const std::uint32_t more = root.covered[ProcessId{id}] - party.root.covered[ProcessId{id}];
    if (more > 1 || (more == 1 && !party.leaves[ProcessId{id}])) return false;
  }
  return true;
}

// Those leaves of the party that `root` covers, if it follows from them.
std::optional<PerProcess<std::optional<Leaf>>> explained(const Party& party, const Root& root) {
  if (root.epoch != party.root.epoch + 1 || !holds_leaves_of(party, root)) return std::nullopt;
  PerProcess<std::optional<Leaf>> leaves = party.leaves;
  for (std::uint32_t id = 0; id < leaves.size(); ++id)
    if (root.covered[ProcessId{id}] == party.root.covered[ProcessId{id}]) leaves[ProcessId{id}].reset();
  if (following(party.root, leaves) != root) return std::nullopt;
  return leaves;
}

void vouch(Party& party, const Root& root, Context<Protocol>& context) {
  party.vouched = root;
  const Signed<Root> vote = context.sign(Root(root));
  party.votes.push_back(vote);
  context.broadcast(Vouch{vote});
}

// A leaf that colluding parties have overdrawn must not stop the others'.
PerProcess<std::optional<Leaf>> funded(const Party& party) {
  PerProcess<std::optional<Leaf>> leaves = party.leaves;
  for (std::uint32_t id = 0; id < leaves.size(); ++id) {
    std::optional<Leaf>& leaf = leaves[ProcessId{id}];
    if (leaf && !is_funded(party.root, ProcessId{id}, leaf->amount)) leaf.reset();
  }
  return leaves;
}

// Whether it is for this party to propose the next root now. If not, it stands in when that takes too long.
bool may_propose(const Config& config, Party& party, Context<Protocol>& context) {
  const std::uint32_t self = context.self().value;
  if (config.has_leader) return self == 0;
  const std::uint32_t behind = (self + config.n - party.root.epoch % config.n) % config.n;
  if (behind != 0 && party.stand_in == StandIn::kNo) {
    party.stand_in = StandIn::kWaiting;
    context.set_timer(Unproposed{}, Ticks{config.turn_ticks * behind});
  }
  return behind == 0 || party.stand_in == StandIn::kYes;
}

// One root an epoch: the first that follows from leaves which this party holds.
void vouch_for_one(const Config& config, Party& party, Context<Protocol>& context) {
  if (party.vouched || (config.most_epochs != 0 && party.root.epoch >= config.most_epochs)) return;
  for (const Signed<Root>& vote : party.votes)
    if (explained(party, vote.statement())) return vouch(party, Root(vote.statement()), context);
  const auto leaves = funded(party);
  const bool has_some = std::any_of(leaves.begin(), leaves.end(), [](const auto& leaf) { return leaf.has_value(); });
  if (!has_some || !may_propose(config, party, context)) return;
  if (const std::optional<Root> root = following(party.root, leaves)) vouch(party, *root, context);
}

void accept(const Party& party, const Root& root, Context<Protocol>& context) {
  const auto leaves = explained(party, root);
  if (!leaves) return;  // of a fork, the quorum has signed the other leaf
  for (const std::optional<Leaf>& leaf : *leaves)
    if (leaf && leaf->to == context.self()) context.emit(problems::PaymentAccepted{leaf->amount});
}

void take_up(const Config& config, Party& party, Certificate certificate, Context<Protocol>& context) {
  const Root root = certificate[0].statement();
  if (!config.accepts_final) accept(party, root, context);
  for (std::uint32_t id = 0; id < config.n; ++id) {
    const ProcessId payer{id};
    if (root.covered[payer] != party.root.covered[payer])
      party.leaves[payer] = std::exchange(party.next[payer], std::nullopt);
  }
  party.root = root;
  party.certificate = std::move(certificate);
  party.vouched.reset();
  if (party.stand_in == StandIn::kWaiting) context.cancel_timer(Unproposed{});
  party.stand_in = StandIn::kNo;
  std::erase_if(party.votes, [&](const Signed<Root>& vote) { return vote.statement().epoch <= root.epoch; });
}

// The votes for one root of the next epoch, if they are enough. Mostly they are not, and then nothing is compared.
std::optional<Certificate> next_certificate(const Config& config, const Party& party) {
  const auto is_next = [&](const Signed<Root>& vote) { return vote.statement().epoch == party.root.epoch + 1; };
  if (std::count_if(party.votes.begin(), party.votes.end(), is_next) < quorum(config)) return std::nullopt;
  for (const Signed<Root>& first : party.votes) {
    if (!is_next(first)) continue;
    Certificate votes;
    for (const Signed<Root>& vote : party.votes)
      if (vote.statement() == first.statement()) votes.push_back(vote);
    if (certified(config, votes)) return votes;
  }
  return std::nullopt;
}

void close(const Config& config, const Party& party, Context<Protocol>& context) {
  if (!party.is_closed) context.send(chain_of(config), Claim{party.certificate, false});
}

void proceed(const Config& config, Party& party, Context<Protocol>& context) {
  consent(party, context);
  vouch_for_one(config, party, context);
  std::optional<Certificate> certificate = next_certificate(config, party);
  if (!certificate) return;
  take_up(config, party, std::move(*certificate), context);
  pay(config, party, context);
  std::uint64_t covered = 0;
  for (const std::uint32_t leaves : party.root.covered) covered += leaves;
  const bool is_done = covered >= std::uint64_t{config.payments} * payers(config);
  if (is_done && context.self().value == 0) close(config, party, context);
  proceed(config, party, context);
}

void on_offer(const Config& config, Party& party, ProcessId from, const Leaf& leaf, ProcessId self) {
  if (from.value < config.n && leaf.to == self && leaf.number > party.consented[from]) party.offers[from] = leaf;
}

void insert(const Config& config, Party& party, const Final& final, Context<Protocol>& context) {
  const ProcessId payer = final.leaf.signer();
  const Leaf& leaf = final.leaf.statement();
  const std::uint32_t ahead = leaf.number - party.root.covered[payer];  // wraps round for what is covered
  if (ahead == 0 || ahead > 2 || party.forked.contains(payer)) return;
  std::optional<Leaf>& known = (ahead == 1 ? party.leaves : party.next)[payer];
  const bool is_forked = known && *known != leaf;
  if (!known && config.accepts_final && leaf.to == context.self()) context.emit(problems::PaymentAccepted{leaf.amount});
  if (!is_forked) {
    known = leaf;
    return;
  }
  party.forked.insert(payer);
  const bool is_signed = party.vouched && party.vouched->covered[payer] != party.root.covered[payer] && ahead == 1;
  if (!is_signed) known.reset();
}

void on_agreement(const Config& config, Party& party, const Agreement& agreement, Context<Protocol>& context) {
  if (!party.offered || agreement.consent.statement().leaf != *party.offered) return;
  const Final final{context.sign(*party.offered), agreement.consent};
  if (!is_final(config, final)) return;
  context.cancel_timer(Unanswered{});
  context.emit(problems::PaymentSigned{party.offered->amount});
  party.offered.reset();
  ++party.ended;
  insert(config, party, final, context);
  context.broadcast(final);
}

void on_vouch(const Config& config, Party& party, const Signed<Root>& vote) {
  const Root& root = vote.statement();
  const std::uint32_t ahead = root.epoch - party.root.epoch;
  if (ahead == 0 || ahead > 2 || root.covered.size() != config.n || root.balances.size() != config.n) return;
  const bool is_known = std::any_of(party.votes.begin(), party.votes.end(), [&](const Signed<Root>& known) {
    return known.signer() == vote.signer() && known.statement().epoch == root.epoch;
  });
  if (!is_known && vote.signer().value < config.n) party.votes.push_back(vote);
}

}  // namespace

void start_party(const Config& config, Party& party, Context<Protocol>& context) {
  context.set_timer(Overdue{}, Ticks{config.patience_ticks});
  pay(config, party, context);
}

void on_party_timer(const Config& config, Party& party, const Protocol::Timer& timer, Context<Protocol>& context) {
  if (std::holds_alternative<Overdue>(timer)) return close(config, party, context);
  if (std::holds_alternative<Unproposed>(timer)) {
    party.stand_in = StandIn::kYes;
    return proceed(config, party, context);
  }
  party.offered.reset();
  ++party.ended;
  context.emit(problems::PaymentsGivenUp{1});
  pay(config, party, context);
}

// From its answer on a party accepts nothing more, for the chain may have settled.
void on_closing(const Config& config, Party& party, Context<Protocol>& context) {
  party.is_closed = true;
  for (const Protocol::Timer& timer : {Protocol::Timer{Overdue{}}, {Unanswered{}}, {Unproposed{}}})
    context.cancel_timer(timer);
  const std::uint32_t left = context.self().value < payers(config) ? config.payments - party.ended : 0;
  party.ended += left;
  if (left != 0) context.emit(problems::PaymentsGivenUp{left});
  if (config.watches) context.send(chain_of(config), Claim{party.certificate, true});
}

void on_party_message(const Config& config, Party& party, ProcessId from, const Protocol::Message& message,
                      Context<Protocol>& context) {
  if (party.is_closed) return;
  if (std::holds_alternative<Closing>(message) && from == chain_of(config)) return on_closing(config, party, context);
  std::visit(Overloaded{
                 [&](const Offer& offer) { on_offer(config, party, from, offer.leaf, context.self()); },
                 [&](const Agreement& agreement) { on_agreement(config, party, agreement, context); },
                 [&](const Final& final) {
                   if (is_final(config, final)) insert(config, party, final, context);
                 },
                 [&](const Vouch& vote) { on_vouch(config, party, vote.root); },
                 [](const auto&) {},
             },
             message);
  proceed(config, party, context);
}

}  // namespace parley::hyperedge
