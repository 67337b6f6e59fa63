// Maps the hyperedge channel to models/first_order/hyperedge.pyv. A root debits an honest party the leaves that it
// covers, and credits whatever else its balance needs.
#include "protocols/channels/hyperedge/hyperedge.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

#include "models/refinements/refinement.hpp"
#include "protocols/channels/hyperedge/rules.hpp"

namespace parley::hyperedge {
namespace {

class HyperedgeMapping final : public Mapping<Protocol> {
 public:
  HyperedgeMapping(const Config& config, const ProcessSet& correct, AbstractRun& run)
      : Mapping(config, correct, run), parties_(config.n) {
    if (config.quorum != 0 && config.quorum != config.n) run.out_of_scope("a certificate does not need every party");
    if (!correct.contains(ProcessId{config.n})) run.out_of_scope("the chain is faulty");
    roots_.push_back({0, PerProcess<std::uint32_t>(config.n), PerProcess<std::uint64_t>(config.n, config.deposit)});
    run.set("opening", {}, 0);
    run.set("first", {}, 0);
    run.set("last", {}, config.n - 1);
    for (std::uint32_t id = 0; id < config.n; ++id) {
      run.set("honest", {id}, correct.contains(ProcessId{id}));
      run.set("deposit", {id}, config.deposit);
      run.set("signed", {id, 0});
      if (id > 0) run.set("adjacent", {id - 1, id});
    }
  }

  void observe(const ObservedStep& step) override {
    if (const auto* chain = std::get_if<Chain>(&state_of(step))) return observe_chain(step, *chain);
    const ProcessId self = step.process;
    Shadow& party = parties_[self];
    learn(party, received<Final>(step));
    for (const ObservedEffect& effect : step.effects) {
      learn(party, sent<Final>(effect));
      if (const auto* payment = emitted<problems::PaymentSigned>(effect)) {
        run().take("pay", {self, payment->amount});
        party.leaves.push_back(payment->amount);
      }
      if (const auto* payment = emitted<problems::PaymentAccepted>(effect)) party.accepted += payment->amount;
      if (const auto* vouch = sent<Vouch>(effect)) sign(self, vouch->root.statement());
    }
    adopt(self, number_of(std::get<Party>(state_of(step)).root));
    run().expect("accepted", {self}, party.accepted);
  }

  void finish() override {
    for (std::size_t number = 0; number < roots_.size(); ++number) {
      run().set("epoch", {number}, roots_[number].epoch);
      for (std::uint32_t id = 0; id < config().n; ++id) {
        const std::uint64_t debit = debit_of(roots_[number], ProcessId{id});
        run().set("debit", {number, id}, debit);
        run().set("credit", {number, id}, roots_[number].balances[ProcessId{id}] + debit - config().deposit);
      }
    }
  }

 private:
  struct Shadow {
    std::vector<std::uint64_t> leaves;                              // the amounts that it signed away
    std::map<std::pair<std::uint32_t, std::uint32_t>, Leaf> known;  // by payer and number
    std::uint64_t accepted = 0;
    std::size_t held = 0;
    std::size_t last_signed = 0;
  };

  // A party keeps a payer's next two leaves, and of a fork at most the first that it sees.
  void learn(Shadow& party, const Final* final) const {
    if (final == nullptr || !is_final(config(), *final)) return;
    const ProcessId payer = final->leaf.signer();
    const Leaf& leaf = final->leaf.statement();
    const std::uint32_t ahead = leaf.number - roots_[party.held].covered[payer];
    if (ahead == 1 || ahead == 2) party.known.try_emplace({payer.value, leaf.number}, leaf);
  }

  std::size_t number_of(const Root& root) {
    if (root.covered.size() != config().n || root.balances.size() != config().n) {
      run().reject("the root does not list every party");
      return 0;
    }
    for (std::size_t number = roots_.size(); number-- > 0;)
      if (roots_[number] == root) return number;
    roots_.push_back(root);
    return roots_.size() - 1;
  }

  // Each covered leaf that the party never signed counts as 1, which is more than it authorised.
  std::uint64_t debit_of(const Root& root, ProcessId id) const {
    const std::vector<std::uint64_t>& leaves = parties_[id].leaves;
    const std::size_t known = std::min<std::size_t>(root.covered[id], leaves.size());
    return std::accumulate(leaves.begin(), leaves.begin() + static_cast<std::ptrdiff_t>(known),
                           std::uint64_t{root.covered[id] - known});
  }

  void adopt(ProcessId self, std::size_t root) {
    if (std::exchange(parties_[self].held, root) != root) run().take("adopt", {self, root});
  }

  // One step may complete a certificate and sign the next root.
  void sign(ProcessId self, const Root& root) {
    Shadow& party = parties_[self];
    if (root.epoch > roots_[party.last_signed].epoch) adopt(self, party.last_signed);
    party.last_signed = number_of(root);
    for (ProcessId payer; payer.value < config().n; ++payer.value) {
      const std::uint32_t number = roots_[party.last_signed].covered[payer];
      if (number != roots_[party.held].covered[payer]) cover(self, payer, number);
    }
    run().take("sign", {self, party.last_signed});
  }

  void cover(ProcessId self, ProcessId payer, std::uint32_t number) {
    const auto known = parties_[self].known.extract({payer.value, number});
    if (known.empty()) return run().reject("the root covers a leaf that its signer does not hold");
    run().take("cover", {self, payer, known.mapped().to, known.mapped().amount});
  }

  // A party's answer takes effect when the chain receives it; the party is idle in between.
  void observe_chain(const ObservedStep& step, const Chain& chain) {
    const std::size_t newest = number_of(chain.dispute.newest);
    if (chain.dispute.stage == channels::Stage::kOpen) return;
    const bool answers =
        step.received != nullptr && chain.answered.contains(step.from) && correct().contains(step.from);
    run().take_once("claim", {newest});
    if (answers) run().take_once("dispute", {step.from});
    run().expect("best", {}, newest);
    for (const ObservedEffect& effect : step.effects) {
      const auto* settled = emitted<problems::ChannelSettled>(effect);
      if (settled == nullptr) continue;
      run().take("settle", {});
      for (std::uint32_t id = 0; id < std::min(config().n, settled->payouts.size()); ++id)
        run().expect("payout", {id}, settled->payouts[ProcessId{id}]);
    }
  }

  PerProcess<Shadow> parties_;
  std::vector<Root> roots_;
};

}  // namespace
}  // namespace parley::hyperedge

const parley::Refinement parley_refinement = parley::refinement_by<parley::hyperedge::HyperedgeMapping>("before");
