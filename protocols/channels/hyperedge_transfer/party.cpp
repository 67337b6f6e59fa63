// A party's handlers. After every message, `proceed` takes all steps that have become possible.
#include <utility>

#include "protocols/channels/hyperedge_transfer/handlers.hpp"
#include "protocols/channels/hyperedge_transfer/rules.hpp"

namespace parley::hyperedge_transfer {

namespace {

using channels::Stage;

enum class Decision : std::uint8_t { kWait, kRelease, kCancel };

class PartyStep {
 public:
  PartyStep(const Config& config, Party& party, Context<Protocol>& context)
      : config_(config), party_(party), context_(context), self_(context.self()) {}

  void on_vouch(const Vouch& vouch) {
    const Root& root = vouch.root.statement();
    if (!is_member(config_, root.edge, self_) || !is_member(config_, root.edge, vouch.root.signer())) return;
    if (vouch.receipt) keep(*vouch.receipt);
    Membership& edge = view(root.edge);
    const std::uint32_t ahead = root.epoch - edge.root.epoch - 1;  // wraps round for old epochs
    if (edge.stage != Stage::kOpen || ahead >= edge.votes.size() || vouch.root.signer() == self_) return;
    std::optional<Signed<Root>>& vote = edge.votes[ahead][vouch.root.signer()];
    if (!vote) vote = vouch.root;
  }

  // After its answer a party signs and accepts nothing more in the hyperedge, because the chain may have settled.
  void on_closing(const Closing& closing) {
    Membership& edge = view(closing.edge);
    if (edge.stage != Stage::kOpen) return;
    edge.stage = Stage::kDisputed;
    context_.cancel_timer(Deadline{closing.edge});
    context_.send(chain_of(config_), Claim{closing.edge, edge.certificate, true});
  }

  void on_settled(const Settled& settled) {
    if (settled.receipt) keep(*settled.receipt);
    Membership& edge = view(settled.edge);
    if (edge.stage == Stage::kSettled && settled.hold) return;  // overtaken by the hold's resolution
    if (edge.stage == Stage::kOpen) context_.cancel_timer(Deadline{settled.edge});
    edge.stage = Stage::kSettled;
    edge.root.hold = settled.hold;
    edge.certificate.clear();
    for (auto& votes : edge.votes) votes = PerProcess<std::optional<Signed<Root>>>(config_.n);
  }

  void proceed() {
    for (bool advanced = true; advanced;) {
      if (self_ == kPayer) pay();
      if (self_ == intermediary(config_)) forward();
      advanced = false;
      for (Membership& edge : party_.edges) {
        if (!is_member(config_, edge.root.edge, self_)) continue;
        if (self_ == receiver(config_, edge.root.edge)) resolve(edge);
        countersign(edge);
        advanced = certify(edge) || advanced;
      }
    }
  }

 private:
  Membership& view(Edge edge) { return party_.edges[index_of(edge)]; }
  // One vote an epoch: two certificates of an epoch would need this party's signature on both.
  bool may_vote(const Membership& edge) const { return edge.stage == Stage::kOpen && !edge.votes[0][self_]; }

  void keep(const Signed<Receipt>& receipt) {
    const std::uint32_t payment = receipt.statement().payment;
    if (is_valid(config_, receipt) && party_.receipts.emplace(payment, receipt).second)
      context_.emit(ReceiptHeld{payment});
  }

  void vote(Membership& edge, Root root, std::optional<Signed<Receipt>> receipt = std::nullopt) {
    ProcessSet others = members(config_, root.edge);
    others.erase(self_);
    const Signed<Root> own = context_.sign(std::move(root));
    edge.votes[0][self_] = own;
    context_.multicast(std::move(others), Vouch{own, std::move(receipt)});
  }

  void pay() {
    Membership& first = view(Edge::kFirst);
    if (!may_vote(first) || first.root.hold) return;
    if (const std::optional<Root> next = locked(config_, first.root, {party_.proposed + 1, config_.amount})) {
      ++party_.proposed;
      vote(first, *next);
    } else {
      close_edge(config_, first, context_);
    }
  }

  // Only a certified hold is passed on: the payer can no longer take it back.
  bool awaits_forwarding() {
    const Membership& first = view(Edge::kFirst);
    return may_vote(first) && first.root.hold && party_.forwarded != first.root.epoch &&
           !party_.receipts.contains(first.root.hold->payment);
  }

  void forward() {
    const Membership& first = view(Edge::kFirst);
    Membership& second = view(Edge::kSecond);
    if (first.stage != Stage::kOpen) close_edge(config_, second, context_);
    if (!awaits_forwarding() || !first.root.hold || !may_vote(second) || second.root.hold) return;
    party_.forwarded = first.root.epoch;
    if (const std::optional<Root> next = locked(config_, second.root, *first.root.hold)) vote(second, *next);
  }

  // Whether the intermediary can still be made to pay. Its vote counts, because others may hold the certificate.
  bool is_exposed(std::uint32_t payment) {
    const Membership& second = view(Edge::kSecond);
    const auto is_held = [&](const Root& root) { return root.hold && root.hold->payment == payment; };
    const std::optional<Signed<Root>>& own = second.votes[0][self_];
    return is_held(second.root) || (own && is_held(own->statement()));
  }

  Decision decide(const Hold& hold) {
    if (self_ == payee(config_) && hold.amount == config_.amount) keep(context_.sign(Receipt{hold.payment}));
    if (party_.receipts.contains(hold.payment)) return Decision::kRelease;
    if (self_ == payee(config_)) return Decision::kCancel;
    const bool may_forward = awaits_forwarding() && view(Edge::kSecond).stage == Stage::kOpen;
    return may_forward || is_exposed(hold.payment) ? Decision::kWait : Decision::kCancel;
  }

  // The receiver of a hold ends it: by a root while the hyperedge is open, on the chain once it has settled.
  void resolve(Membership& edge) {
    const bool is_on_chain = edge.stage == Stage::kSettled && !edge.has_resolved;
    if (!edge.root.hold || (!is_on_chain && !may_vote(edge))) return;
    const Hold hold = *edge.root.hold;
    const Decision decision = decide(hold);
    if (decision == Decision::kWait) return;
    std::optional<Signed<Receipt>> receipt;
    if (decision == Decision::kRelease) receipt = party_.receipts.at(hold.payment);
    if (is_on_chain) {
      edge.has_resolved = true;
      context_.send(chain_of(config_), Resolve{edge.root.edge, receipt});
    } else {
      vote(edge, resolved(edge.root, receipt ? self_ : sender(config_, edge.root.edge)), receipt);
    }
  }

  // Only the sender may lock its funds, and only the receiver may give up its claim to them.
  void countersign(Membership& edge) {
    if (!may_vote(edge)) return;
    const Root& root = edge.root;
    const ProcessId from = sender(config_, root.edge);
    const ProcessId to = receiver(config_, root.edge);
    const std::optional<Signed<Root>>& proposal = edge.votes[0][root.hold ? to : from];
    if (!proposal) return;
    const Root& next = proposal->statement();
    const bool locks = next.hold && locked(config_, root, *next.hold) == next;
    const bool cancels = root.hold && resolved(root, from) == next;
    const bool releases = root.hold && party_.receipts.contains(root.hold->payment) && resolved(root, to) == next;
    if (locks || cancels || releases) vote(edge, next);
  }

  bool certify(Membership& edge) const {
    if (edge.stage != Stage::kOpen || !edge.votes[0][self_]) return false;
    Certificate certificate;
    for (const std::optional<Signed<Root>>& vote : edge.votes[0])
      if (vote) certificate.push_back(*vote);
    std::optional<Root> root = certified(config_, edge.root.edge, certificate);
    if (!root) return false;
    edge.root = *std::move(root);
    edge.certificate = std::move(certificate);
    edge.votes[0] = std::exchange(edge.votes[1], PerProcess<std::optional<Signed<Root>>>(config_.n));
    return true;
  }

  const Config& config_;
  Party& party_;
  Context<Protocol>& context_;
  ProcessId self_;
};

}  // namespace

void start_party(const Config& config, Party& party, Context<Protocol>& context) {
  for (const Edge edge : kEdges)
    if (is_member(config, edge, context.self())) context.set_timer(Deadline{edge}, Ticks{config.patience_ticks});
  PartyStep(config, party, context).proceed();
}

void on_party_message(const Config& config, Party& party, ProcessId from, const Protocol::Message& message,
                      Context<Protocol>& context) {
  PartyStep step(config, party, context);
  if (const auto* vouch = std::get_if<Vouch>(&message)) step.on_vouch(*vouch);
  if (from == chain_of(config)) {
    if (const auto* closing = std::get_if<Closing>(&message)) step.on_closing(*closing);
    if (const auto* settled = std::get_if<Settled>(&message)) step.on_settled(*settled);
  }
  step.proceed();
}

void close_edge(const Config& config, Membership& edge, Context<Protocol>& context) {
  if (edge.stage != Stage::kOpen || std::exchange(edge.has_claimed, true)) return;
  context.send(chain_of(config), Claim{edge.root.edge, edge.certificate, false});
}

}  // namespace parley::hyperedge_transfer
