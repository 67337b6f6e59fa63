// Maps the HTLC network to models/first_order/htlc.pyv. Cheaters can reroute and rename a payment, so each passage of a
// payment through an honest node is a path of its own: the node between two neighbours that count as cheaters. Time is
// the height of the last block that the node has seen.
#include "protocols/channels/htlc_network/htlc_network.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "models/refinements/refinement.hpp"

namespace parley::htlc_network {
namespace {

// The parties of a path. A lock is named by the party that it pays.
constexpr int kUpstream = 0;
constexpr int kNode = 1;
constexpr int kDownstream = 2;

struct Hop {
  ProcessId peer;
  Lock lock;
  bool is_open = true;
  std::optional<std::uint32_t> claimed_in = {};  // the epoch of the node's own proposal to be paid
};

// One payment at one node, which lacks `in` if it is the payer and `out` if it is the payee.
class Passage {
 public:
  Passage(AbstractRun& run, ProcessId self, const Transit& transit, std::uint32_t height)
      : run_(&run), transit_(transit), now_(height) {
    if (transit.lock.from != self) in_ = Hop{transit.lock.from, transit.lock};
    if (transit.to)
      out_ = Hop{*transit.to, {transit.lock.payment, self, transit.lock.payee, transit.lock.amount, transit.expiry}};
    run.set("payer", {}, in_ ? kUpstream : kNode);
    run.set("payee", {}, out_ ? kDownstream : kNode);
    run.set("honest", {kNode});
    run.set("now", {}, height);
    if (in_) add(kUpstream, kNode, in_->lock);
    if (out_) add(kNode, kDownstream, out_->lock);
  }

  bool is_of(const Transit& transit) const { return transit.lock == transit_.lock && transit.to == transit_.to; }
  bool is_over() const { return !(in_ && in_->is_open) && !(out_ && out_->is_open); }

  void learn() {
    if (std::exchange(knows_, true)) return;
    run_->take("issue_receipt", {});
    if (out_) run_->take("leak", {kNode});
  }

  void advance(std::uint32_t height) {
    for (; now_ < height; ++now_) run_->take("next_block", {now_ + 1});
    if (out_ && out_->is_open && out_->lock.expiry < now_) close(*out_, "expire", {kDownstream});
    if (in_ && in_->is_open && in_->lock.expiry < now_) close(*in_, "expire", {kNode});
  }

  // The node has signed the state of `epoch`, which makes `change` to `lock`; the peer too, if it `is_agreed`.
  void sign(ProcessId peer, const Lock& lock, const Change& change, std::uint32_t epoch, bool is_agreed) {
    const bool fulfils = std::holds_alternative<Fulfil>(change);
    if (matches(out_, peer, lock) && fulfils) {
      learn();
      close(*out_, "fulfil", {kNode, kDownstream});
    } else if (matches(out_, peer, lock) && is_agreed) {
      close(*out_, "fail", {kDownstream});
    } else if (matches(in_, peer, lock) && fulfils) {
      in_->claimed_in = epoch;
      if (is_agreed) be_paid();
    } else if (matches(in_, peer, lock)) {
      close(*in_, "fail", {kNode});
    }
  }

  void observe(ProcessId peer, const Close& contract) {
    const Ledger& newest = contract.dispute.newest;
    const auto is_claimed = [&](const std::optional<Hop>& hop) {
      return hop && matches(hop, peer, hop->lock) && std::ranges::count(newest.locks, hop->lock) > 0 &&
             std::ranges::any_of(contract.shown, [&](const Shown& shown) {
               return shown.payment == hop->lock.payment && shown.payee == hop->lock.payee &&
                      shown.height <= hop->lock.expiry;
             });
    };
    if (is_claimed(out_)) {
      run_->take("issue_receipt", {});
      close(*out_, "claim_on_chain", {kDownstream});
    }
    if (is_claimed(in_)) {
      learn();
      close(*in_, "claim_on_chain", {kNode});
    }
    if (in_ && matches(in_, peer, in_->lock) && in_->claimed_in && *in_->claimed_in <= newest.epoch) be_paid();
  }

 private:
  static bool matches(const std::optional<Hop>& hop, ProcessId peer, const Lock& lock) {
    return hop && hop->is_open && hop->peer == peer && hop->lock == lock;
  }

  void add(int from, int to, const Lock& lock) {
    run_->set("hop", {from, to});
    run_->take("add", {from, to, lock.expiry});
  }

  void be_paid() {
    learn();
    if (in_) close(*in_, "fulfil", {kUpstream, kNode});
  }

  void close(Hop& hop, std::string_view transition, Elements arguments) {
    run_->take(transition, arguments);
    hop.is_open = false;
  }

  AbstractRun* run_;
  Transit transit_;
  std::optional<Hop> in_;
  std::optional<Hop> out_;
  std::uint32_t now_;
  bool knows_ = false;
};

class HtlcMapping final : public Mapping<Protocol> {
 public:
  HtlcMapping(const Config& config, const ProcessSet& correct, AbstractRun& run)
      : Mapping(config, correct, run), nodes_(config.n) {
    if (!correct.contains(ProcessId{config.n})) run.out_of_scope("the chain is faulty");
  }

  void observe(const ObservedStep& step) override {
    if (const auto* chain = std::get_if<Chain>(&state_of(step))) {
      for (const Close& contract : chain->closes) observe_contract(contract);
      return;
    }
    const Node& node = std::get<Node>(state_of(step));
    Shadow& shadow = nodes_[step.process];
    for (Passage& passage : shadow.passages) passage.advance(node.height);
    for (const Channel& channel : node.channels) observe_agreement(step, channel);
    for (const Transit& transit : node.transits) observe_transit(step.process, transit, node.height);
    for (const ObservedEffect& effect : step.effects)
      if (const auto* update = sent<Update>(effect))
        sign(step.process, update->ledger.statement().second, *update, false);
    shadow.transits = node.transits;
    std::erase_if(shadow.passages, [](const Passage& passage) { return passage.is_over(); });
  }

 private:
  struct Shadow {
    std::vector<Passage> passages;
    std::vector<Transit> transits;          // before the step
    std::map<ProcessId, Ledger> ledgers;    // by peer, the newest that both have signed
    std::map<ProcessId, Update> proposals;  // by peer, the node's latest
  };

  void observe_contract(const Close& contract) {
    const Ledger& ledger = contract.dispute.newest;
    if (contract.dispute.stage == channels::Stage::kOpen) return;
    for (Passage& passage : nodes_[ledger.first].passages) passage.observe(ledger.second, contract);
    for (Passage& passage : nodes_[ledger.second].passages) passage.observe(ledger.first, contract);
  }

  void observe_agreement(const ObservedStep& step, const Channel& channel) {
    Shadow& shadow = nodes_[step.process];
    const bool is_first = channel.ledger.first == step.process;
    const ProcessId peer = is_first ? channel.ledger.second : channel.ledger.first;
    if (shadow.ledgers[peer].epoch == channel.ledger.epoch) return;
    const auto proposal = shadow.proposals.find(peer);
    const Update* update = proposal != shadow.proposals.end() ? &proposal->second : received<Update>(step);
    if (update == nullptr || update->ledger.statement() != channel.ledger)
      return run().reject("a channel takes a state that was not proposed");
    sign(step.process, peer, *update, true);
    shadow.ledgers[peer] = channel.ledger;
  }

  void observe_transit(ProcessId self, const Transit& transit, std::uint32_t height) {
    Shadow& shadow = nodes_[self];
    if (std::ranges::count(shadow.transits, transit.lock, &Transit::lock) == 0)
      shadow.passages.emplace_back(run().add_instance(), self, transit, height);
    for (Passage& passage : shadow.passages)
      if (transit.preimage && passage.is_of(transit)) passage.learn();
  }

  // The update settles the locks that its state no longer has.
  void sign(ProcessId self, ProcessId peer, const Update& update, bool is_agreed) {
    Shadow& shadow = nodes_[self];
    const Ledger& next = update.ledger.statement();
    for (const Lock& lock : shadow.ledgers[peer].locks)
      if (std::ranges::count(next.locks, lock) == 0)
        for (Passage& passage : shadow.passages) passage.sign(peer, lock, update.change, next.epoch, is_agreed);
    if (!is_agreed) shadow.proposals.insert_or_assign(peer, update);
  }

  PerProcess<Shadow> nodes_;
};

}  // namespace
}  // namespace parley::htlc_network

const parley::Refinement parley_refinement = parley::refinement_by<parley::htlc_network::HtlcMapping>("earlier");
