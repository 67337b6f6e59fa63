// The chain: a trusted clock, and one contract for each hyperedge.
#include "protocols/channels/hyperedge_transfer/handlers.hpp"
#include "protocols/channels/hyperedge_transfer/rules.hpp"

namespace parley::hyperedge_transfer {

namespace {

void on_claim(const Config& config, Contract& contract, ProcessId from, const Claim& claim,
              Context<Protocol>& context) {
  if (contract.dispute.stage == channels::Stage::kSettled || !is_member(config, claim.edge, from)) return;
  const std::optional<Root> root = certified(config, claim.edge, claim.certificate);
  if (!root) return;
  if (channels::claim(contract.dispute, *root)) {
    if (config.window_ticks != 0) context.set_timer(Deadline{claim.edge}, Ticks{config.window_ticks});
    context.multicast(members(config, claim.edge), Closing{claim.edge});
  }
  if (claim.is_answer) contract.answered.insert(from);
  if (contract.answered.size() == member_count(config, claim.edge)) settle_edge(config, contract, context);
}

void on_resolve(const Config& config, Contract& contract, ProcessId from, const Resolve& resolve,
                Context<Protocol>& context) {
  std::optional<Hold>& hold = contract.dispute.newest.hold;
  if (contract.dispute.stage != channels::Stage::kSettled || !hold || from != receiver(config, resolve.edge)) return;
  const auto& receipt = resolve.receipt;
  if (receipt && (!is_valid(config, *receipt) || receipt->statement().payment != hold->payment)) return;
  hold.reset();
  context.emit(HoldResolved{resolve.edge, receipt.has_value()});
  context.multicast(members(config, resolve.edge), Settled{resolve.edge, std::nullopt, receipt});
}

}  // namespace

void on_chain_message(const Config& config, Chain& chain, ProcessId from, const Protocol::Message& message,
                      Context<Protocol>& context) {
  if (const auto* claim = std::get_if<Claim>(&message))
    on_claim(config, chain.contracts[index_of(claim->edge)], from, *claim, context);
  if (const auto* resolve = std::get_if<Resolve>(&message))
    on_resolve(config, chain.contracts[index_of(resolve->edge)], from, *resolve, context);
}

void settle_edge(const Config& config, Contract& contract, Context<Protocol>& context) {
  if (!channels::settle(contract.dispute)) return;
  const Root& root = contract.dispute.newest;
  context.cancel_timer(Deadline{root.edge});
  context.emit(EdgeSettled{root});
  context.multicast(members(config, root.edge), Settled{root.edge, root.hold, std::nullopt});
}

}  // namespace parley::hyperedge_transfer
