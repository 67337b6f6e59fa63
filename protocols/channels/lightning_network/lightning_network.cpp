#include "protocols/channels/lightning_network/lightning_network.hpp"

#include "protocols/channels/lightning_network/handlers.hpp"
#include "support/overloaded.hpp"

namespace parley::lightning_network {
namespace {

void on_shutdown(const Step& step) {
  step.node.phase = std::max(step.node.phase, Phase::kClosing);
  if (step.node.jammer) on_jam_due(step, Due::kJamRelease);
}

}  // namespace

Protocol::State Protocol::initial(const Config& config, ProcessId self, const Durable& /*durable*/) {
  if (self == chain_of(config)) {
    Chain chain;
    chain.open = ProcessSet::first(config.n);
    chain.paid.resize(config.channels.arcs());
    if (config.chain.is_raced()) chain.race.emplace();
    return chain;
  }
  Node node;
  for (const ArcId arc : config.channels.leaving(self)) {
    End& end = node.ends.emplace_back();
    end.balance = config.channels[arc].opening;
    // A peer sees that the connection is down. Payers elsewhere learn it only from a failure.
    end.is_closed = is_offline(config, self) || is_offline(config, config.channels.head(arc));
  }
  if (config.duplicates) node.started.emplace();
  if (config.tables) {
    node.row = NodeRow{self, node.ends.size()};
    for (const End& end : node.ends) node.row->deposit += end.balance;
  }
  return node;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* chain = std::get_if<Chain>(&state)) {
    context.set_timer(Due::kBlock, Ticks{config.block_ticks});
    start_load(config, *chain, context);
  } else if (is_jammer(config, context.self())) {
    std::get<Node>(state).jammer.emplace();
    if (config.jam.resource == Resource::kNone) return;
    context.set_timer(Due::kJamStart, Ticks{config.jam.from_tick});
    context.set_timer(Due::kJamEnd, Ticks{load_ticks(config)});
  }
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (auto* chain = std::get_if<Chain>(&state)) {
    if (!chain->open.contains(from)) return;
    if (const auto* claim = std::get_if<Claim>(&message)) on_claim(config, *chain, from, *claim);
    if (chain->race) on_transaction(config, *chain, from, message, context);
    if (const auto* close = std::get_if<Close>(&message)) on_close(config, *chain, from, *close, context);
    return;
  }
  const Step step{config, std::get<Node>(state), context};
  if (from == chain_of(config)) {
    const auto* block = std::get_if<Block>(&message);
    // A second copy would use up a block of the peers' grace period.
    if (block != nullptr && !(config.duplicates && block->height == step.node.height)) on_block(step, *block);
    if (const auto* pay = std::get_if<Pay>(&message)) start_payment(step, pay->invoice);
    if (std::holds_alternative<Shutdown>(message)) on_shutdown(step);
  } else {
    if (const auto* add = std::get_if<Add>(&message)) on_add(step, from, *add);
    if (const auto* fulfilled = std::get_if<Fulfil>(&message)) on_fulfil(step, from, *fulfilled);
    if (const auto* settle = std::get_if<Settle>(&message)) on_settle(step, from, *settle);
    if (const auto* failed = std::get_if<Fail>(&message)) on_fail(step, from, *failed);
  }
  close_if_idle(step);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (auto* chain = std::get_if<Chain>(&state)) {
    const Due due = std::get<Due>(timer);
    if (due == Due::kBlock) mine(config, *chain, context);
    if (due == Due::kInvoice) issue_invoices(config, *chain, context);
    if (due == Due::kShutdown) shut_down(config, *chain, context);
    return;
  }
  const Step step{config, std::get<Node>(state), context};
  std::visit(Overloaded{[&](Due due) { on_jam_due(step, due); },
                        [&](const HoldOver& over) {
                          fail(step, over.id, {over.id.arc, Reason::kHeld});
                        },
                        [&](const PatienceOver& over) {
                          const auto payment = step.node.payments.find(over.payment);
                          if (payment != step.node.payments.end()) payment->second.may_retry = false;
                        }},
             timer);
  close_if_idle(step);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.commitments != CommitmentTerms())
    return ConfigProblem{"commitments", "must be left out: only the protocol lightning_routed has commitments"};
  return check_config(config);
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  Problem funds;
  funds.correct = correct;
  funds.correct.erase(chain_of(config));
  funds.payments = {funds.correct, config.timely};
  if (config.timely && config.charges_refused) funds.upfront_due = PerProcess<Msat>(config.n);
  funds.load_ticks = lightning_network::load_ticks(config);
  if (!config.jam.routes.empty()) funds.victim = config.jam.victim;
  funds.owed = PerProcess<Msat>(config.n);
  for (ArcId arc = 0; arc < config.channels.arcs(); ++arc) {
    funds.owed[config.channels.tail(arc)] += config.channels[arc].opening;
    funds.deposits += config.channels[arc].opening;
  }
  return funds;
}

static_assert(Process<Protocol>);

}  // namespace parley::lightning_network
