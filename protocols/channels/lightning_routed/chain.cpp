// The chain: it enforces the spending rules of BOLT 3 for all channels, behind one mempool. It pays out once all nodes
// that still answer are done.
#include "protocols/channels/lightning/spending.hpp"
#include "protocols/channels/lightning_routed/handlers.hpp"

namespace parley::lightning_routed {
namespace {

// A chain that cannot be raced has room for everything in its next block.
channels::MempoolRules rules_of(const Config& config) {
  return config.chain.is_raced() ? config.chain.rules() : channels::MempoolRules{UINT32_MAX, 0, channels::kMostMsat};
}

// Two Byzantine ends can sign anything for each other.
bool fits_funding(const Config& config, const Commitment& commitment) {
  Msat left = config.channels[2 * commitment.channel].capacity;
  const auto take = [&](Msat amount) { return amount <= std::exchange(left, left - amount); };
  const auto take_htlc = [&](const Htlc& htlc) {
    return channel_of(htlc.id.arc) == commitment.channel && take(htlc.amount);
  };
  return std::ranges::all_of(commitment.balances, take) && std::ranges::all_of(commitment.htlcs, take_htlc) &&
         left == 0;
}

void pay(const Config& config, Ledger& ledger, Height height, ProcessId node, Msat amount) {
  lightning::credit(ledger, ledger.next_output, node, amount, height + config.commitments.to_self_delay);
}

// The expiry is the last block in which only the preimage can take an HTLC.
void publish(const Config& config, Block& block, ProcessId sender, const Commitment& commitment) {
  Ledger& ledger = block.ledgers[commitment.channel] = {sender, commitment.number};
  for (const ArcId arc : {2 * commitment.channel, 2 * commitment.channel + 1})
    if (const Msat balance = commitment.balances[side_of(arc)]; balance > 0)
      pay(config, ledger, block.height, config.channels.tail(arc), balance);
  for (const Htlc& htlc : commitment.htlcs) {
    if (htlc.amount < config.commitments.dust_limit) {
      ledger.dust += htlc.amount;
    } else {
      ledger.outputs[ledger.next_output++] = {htlc.amount, config.channels.tail(htlc.id.arc), htlc.expiry + 1, htlc};
    }
  }
}

// The holder takes an HTLC in two stages, as with the HTLC-success and HTLC-timeout transactions.
void spend_output(const Config& config, Ledger& ledger, Height height, ProcessId sender, const Spend& spend) {
  const Unspent output = std::move(ledger.outputs.extract(spend.output).mapped());
  if (!output.htlc) {
    ledger.paid[sender.value] += output.amount;
    return;
  }
  if (!spend.revocation && spend.preimage) ledger.claims.push_back(*spend.preimage);
  if (!spend.revocation && !spend.preimage) ledger.timeouts.insert(output.htlc->id);
  pay(config, ledger, height, sender, output.amount);
}

void confirm(const Config& config, Block& block, ProcessId sender, const Transaction& transaction) {
  if (const auto* spend = std::get_if<Spend>(&transaction.action))
    return spend_output(config, block.ledgers.at(transaction.channel), block.height, sender, *spend);
  const auto& commitment = std::get<Close>(transaction.action).commitment;
  publish(config, block, sender, commitment ? commitment->statement() : opening_of(config, transaction.channel));
}

// After the last call every channel closes, but only once its HTLCs are resolved.
void report_if_forced(Step& step, const Block& block, ProcessId sender, const Transaction& transaction) {
  const auto* close = std::get_if<Close>(&transaction.action);
  if (close == nullptr) return;
  if (block.is_last_call && (!close->commitment || close->commitment->statement().htlcs.empty())) return;
  const ArcId arc = 2 * transaction.channel;
  const ProcessId peer = step.graph.tail(arc) == sender ? step.graph.head(arc) : step.graph.tail(arc);
  step.reports.emplace_back(problems::ClosedOnChain{sender, peer, transaction.channel});
}

void announce(Step& step, const Chain& chain) {
  for (ProcessId node; node.value < step.config.n; ++node.value) step.sends.push_back({node, chain.block});
  step.context.set_timer(network::Due::kBlock, Ticks{step.config.block_ticks});
}

void pay_out(Step& step, Chain& chain) {
  Reckoning end{chain.absent};
  PerProcess<Msat> payouts(step.config.n);
  for (ArcId arc = 0; arc < step.graph.arcs(); arc += 2)
    if (!chain.block.ledgers.contains(channel_of(arc))) end.unclaimed += step.graph[arc].capacity;
  for (const auto& [channel, ledger] : chain.block.ledgers) {
    end.dust += ledger.dust;
    for (const auto& [index, output] : ledger.outputs) end.unclaimed += output.amount;
    for (const auto& [node, amount] : ledger.paid) payouts[ProcessId{node}] += amount;
  }
  chain.has_paid_out = true;
  step.reports.emplace_back(std::move(end));
  step.reports.emplace_back(network::PaidOut{std::move(payouts)});
}

// Time for an HTLC that has just expired: a node may close its channel, time it out, and sweep the delayed output.
Height blocks_to_finish(const Config& config) {
  return grace_of(config) + 3 * reaction_blocks(config) + config.commitments.to_self_delay + 1;
}

void mine(Step& step, Chain& chain) {
  const Config& config = step.config;
  Block& block = chain.block;
  bool is_awaited = false;
  for (ProcessId node; node.value < config.n; ++node.value) {
    if (chain.done.contains(node)) continue;
    const bool is_away = block.height - chain.answered[node.value] > config.commitments.offline_blocks;
    if (is_away) chain.absent.insert(node);
    is_awaited = is_awaited || !is_away;
  }
  if (!chain.mempool.waiting.empty()) {
    chain.deadline = std::max(chain.deadline, block.height + blocks_to_finish(config));
  } else if (block.is_last_call && (!is_awaited || block.height >= chain.deadline)) {
    return pay_out(step, chain);
  }
  ++block.height;
  for (const auto& entry : chain.mempool.mine(rules_of(config), block.height))
    if (entry.transaction) confirm(config, block, entry.sender, *entry.transaction);
  announce(step, chain);
}

}  // namespace

// For the block after this one. It then stays valid until something else spends its coin.
bool is_valid(const Config& config, const Block& block, ProcessId sender, const Transaction& transaction) {
  const std::optional<ArcId> arc = arc_from(config, transaction.channel, sender);
  if (!arc) return false;
  const auto ledger = block.ledgers.find(transaction.channel);
  if (const auto* spend = std::get_if<Spend>(&transaction.action))
    return ledger != block.ledgers.end() &&
           (!spend->revocation || spend->revocation->statement().channel == transaction.channel) &&
           lightning::may_spend(ledger->second, block.height + 1, sender, *spend);
  const auto* close = std::get_if<Close>(&transaction.action);
  if (close == nullptr || ledger != block.ledgers.end()) return false;
  if (!close->commitment) return true;
  const Commitment& commitment = close->commitment->statement();
  return close->commitment->signer() == config.channels.head(*arc) && commitment.channel == transaction.channel &&
         fits_funding(config, commitment);
}

// After a restart, the nodes must be able to answer the last block again.
void start_chain(Step& step, Chain& chain) {
  if (chain.has_paid_out) return;
  announce(step, chain);
  if (chain.block.is_last_call) return;
  const Config& config = step.config;
  if (chain.load.invoices == (config.schedule.empty() ? config.payments : config.schedule.size()))
    return step.context.set_timer(network::Due::kShutdown, Ticks{config.patience_ticks});
  with_network(step, [&](Context<network::Protocol>& context) { start_load(config, chain.load, context); });
}

void on_submit(Step& step, Chain& chain, ProcessId from, const Submit& submit) {
  if (from.value >= step.config.n || chain.has_paid_out) return;
  const Config& config = step.config;
  const auto before = chain.mempool.waiting;
  if (submit.height == chain.block.height) {
    if (std::exchange(chain.answered[from.value], submit.height) != submit.height) step.must_save = true;
    if (submit.is_done && chain.done.insert(from)) step.must_save = true;
  }
  for (const Transaction& transaction : submit.transactions) {
    const auto* evict = std::get_if<Evict>(&transaction.action);
    if (evict != nullptr && config.chain.is_raced())
      chain.mempool.evict(rules_of(config), from, {transaction.channel, evict->output}, transaction.fee);
    if (!is_valid(config, chain.block, from, transaction)) continue;
    report_if_forced(step, chain.block, from, transaction);
    const auto* spend = std::get_if<Spend>(&transaction.action);
    const Coin coin{transaction.channel, spend == nullptr ? std::nullopt : std::optional(spend->output)};
    chain.mempool.submit(rules_of(config), chain.block.height + 1, {from, transaction.fee, coin, transaction},
                         step.context);
  }
  if (!equal(before, chain.mempool.waiting)) step.must_save = true;
}

void on_chain_timer(Step& step, Chain& chain, network::Due due) {
  const Config& config = step.config;
  step.must_save = true;
  if (due == network::Due::kBlock) {
    mine(step, chain);
  } else if (due == network::Due::kInvoice) {
    with_network(step, [&](Context<network::Protocol>& context) { issue_invoices(config, chain.load, context); });
  } else {
    // A node may take HTLCs until it sees the next block.
    chain.block.is_last_call = true;
    chain.deadline = chain.block.height + config.max_expiry + blocks_to_finish(config);
  }
}

}  // namespace parley::lightning_routed
