#include "protocols/channels/lightning_routed/lightning_routed.hpp"

#include "protocols/channels/lightning_routed/handlers.hpp"

namespace parley::lightning_routed {
namespace {

// One record holds both channels of a forward and the preimage, so no crash can leave them at odds.
void finish(Step& step) {
  Disk& disk = step.state.disk;
  if (std::holds_alternative<Node>(disk.role)) sign_all_changes(step);
  if (step.must_save) {
    disk.last = {disk.last.earlier + disk.last.reports.size()};
    for (const Report& report : step.reports)
      if (std::visit([]<class T>(const T&) { return kIsRepeated<T>; }, report)) disk.last.reports.push_back(report);
    step.context.persist(disk);
  }
  for (const Report& report : step.reports) std::visit([&](const auto& output) { step.context.emit(output); }, report);
  for (Send<Protocol>& send : step.sends) step.context.send(send.to, std::move(send.message));
}

// A restart has lost the connections and the timers. The waits begin again.
void start_node(Step& step) {
  const Config& config = step.config;
  const network::Node& router = step.node().router;
  for (const ArcId arc : step.graph.leaving(step.self))
    if (const Link link{step, arc}; !link.channel.is_closing)
      lightning::open_connection(link, link.channel.connection + 1);
  for (const auto& [number, payment] : router.payments)
    step.context.set_timer(network::PatienceOver{number}, Ticks{config.patience_ticks});
  const Ticks hold{withholds(config, step.self) ? config.withhold_ticks : config.patience_ticks};
  for (const auto& [id, accepted] : router.accepted)
    if (accepted.stage == network::Stage::kHeld && !accepted.preimage && hold.count > 0)
      step.context.set_timer(network::HoldOver{id}, hold);
}

// The chain sees only that answers are missing, and an outage would excuse that. A fault of the node's own must not.
void note_if_ignored(Step& step, const Block& block) {
  const bool is_answered = std::ranges::any_of(step.sends, [&](const Send<Protocol>& send) {
    const auto* submit = std::get_if<Submit>(&send.message);
    return submit != nullptr && submit->height == block.height && send.to == chain_of(step.config);
  });
  std::uint32_t& ignored = step.state.ignored_blocks;
  if (is_answered) {
    ignored = 0;
  } else if (ignored++ == step.config.commitments.offline_blocks) {
    step.reports.emplace_back(IgnoredBlocks{});
    step.must_save = true;
  }
}

void on_router_timer(const network::Step& router, const Protocol::Timer& timer) {
  if (const auto* over = std::get_if<network::HoldOver>(&timer))
    return fail(router, over->id, {over->id.arc, network::Reason::kHeld});
  const auto payment = router.node.payments.find(std::get<network::PatienceOver>(timer).payment);
  if (payment != router.node.payments.end()) payment->second.may_retry = false;
}

}  // namespace

State Protocol::initial(const Config& config, ProcessId self, const Durable& durable) {
  State state;
  state.connections.resize(config.channels.leaving(self).size());
  if (durable.disk) {
    state.disk = *durable.disk;
  } else if (self == chain_of(config)) {
    state.disk.role.emplace<Chain>().answered.resize(config.n);
  } else {
    state.disk.role = Node{std::get<network::Node>(network::Protocol::initial(config, self, {})),
                           std::vector<Channel>(state.connections.size())};
  }
  return state;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (!state.disk.last.reports.empty()) context.emit(state.disk.last);
  Step step{config, state, context};
  if (auto* chain = std::get_if<Chain>(&state.disk.role)) {
    start_chain(step, *chain);
  } else {
    start_node(step);
  }
  finish(step);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  Step step{config, state, context};
  if (auto* chain = std::get_if<Chain>(&state.disk.role)) {
    if (const auto* submit = std::get_if<Submit>(&message)) on_submit(step, *chain, from, *submit);
  } else if (from != chain_of(config) && from != step.self) {  // a node may also hand itself an invoice
    on_peer_message(step, from, message);
  } else if (const auto* block = std::get_if<Block>(&message); block != nullptr && from != step.self) {
    on_block(step, *block);
    note_if_ignored(step, *block);
  } else if (const auto* pay = std::get_if<network::Pay>(&message)) {
    with_router(step, [&](const network::Step& router) { start_payment(router, pay->invoice); });
  }
  finish(step);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  Step step{config, state, context};
  if (auto* chain = std::get_if<Chain>(&state.disk.role)) {
    on_chain_timer(step, *chain, std::get<network::Due>(timer));
  } else {
    with_router(step, [&](const network::Step& router) { on_router_timer(router, timer); });
  }
  finish(step);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  constexpr std::uint32_t kMostBlocks = UINT16_MAX;  // as in BOLT 2's messages
  if (!config.jam.routes.empty()) return ConfigProblem{"jam", "must be left out: lightning_network has the jammer"};
  if (auto problem = check_config(config)) return problem;
  const network::CommitmentTerms& terms = config.commitments;
  if (terms.to_self_delay > kMostBlocks) return ConfigProblem{"commitments.to_self_delay", "must be at most 65535"};
  if (terms.offline_blocks > kMostBlocks) return ConfigProblem{"commitments.offline_blocks", "must be at most 65535"};
  if (config.final_expiry <= claim_blocks(config))
    return ConfigProblem{"final_expiry", "must be above " + std::to_string(claim_blocks(config)) +
                                             ", the blocks that a payee may need to close a channel and claim an HTLC"};
  return std::nullopt;
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  return {network::Protocol::problem(config, correct), config.commitments.max_dust,
          PerProcess<std::uint64_t>(process_count(config))};
}

static_assert(Process<Protocol>);

}  // namespace parley::lightning_routed
