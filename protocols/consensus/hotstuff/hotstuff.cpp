#include "protocols/consensus/hotstuff/hotstuff.hpp"

#include <algorithm>

#include "protocols/consensus/byzantine_settings.hpp"
#include "protocols/consensus/hotstuff/handlers.hpp"
#include "protocols/consensus/hotstuff/rules.hpp"
#include "protocols/consensus/register_settings.hpp"
#include "support/overloaded.hpp"

namespace parley::hotstuff {

namespace {

// Clients send requests and nothing else.
void replica_message(const Step& step, ProcessId from, const Protocol::Message& message) {
  if (from.value >= step.config.n && !std::holds_alternative<ClientRequest>(message)) return;
  std::visit(Overloaded{
                 [&](const ClientRequest& m) { on_client_request(step, from, m); },
                 [&](const Proposal& m) { on_proposal(step, from, m); },
                 [&](const Vote& m) { on_vote(step, m); },
                 [&](const Timeout& m) { on_timeout(step, from, m); },
                 [&](const Status& m) { on_status(step, from, m); },
                 [&](const Advance& m) { on_advance(step, from, m); },
                 [&](const FetchBlock& m) { on_fetch_block(step, from, m); },
                 [&](const Blocks& m) { on_blocks(step, from, m); },
                 [&](const Checkpoint& m) { on_checkpoint(step, m); },
                 [&](const StateTransfer& m) { on_state_transfer(step, m); },
                 [](const Reply&) {},
             },
             message);
}

// A power loss during a state transfer leaves blocks without their checkpoint, or a checkpoint with the lock and
// certificates from before it. Blocks that do not descend from the root would be executed across the gap.
void drop_unrooted(Replica& replica) {
  const Locked root{replica.stable.snapshot.block.view, replica.committed};
  if (replica.locked.view < root.view) replica.locked = root;
  if (replica.decisive.view < root.view) replica.decisive = {};
  const auto needed = [&](const Certificate& known) { return known.view > root.view ? known.block : root.block; };
  (void)cut_chain(replica.blocks, root.block,
                  {replica.locked.block, needed(replica.highest), needed(replica.decisive)});
}

// It executes the decided blocks since the last checkpoint again, and asks what it missed.
void take_up_again(const Step& step) {
  step.context.emit(problems::Restored{step.replica.height});
  if (step.replica.decisive.view > 0) follow(step, step.replica.decisive);
  // A crash can fall between the record of a certificate and those of its lock and decision. Peers do not send a
  // certificate that this replica reports as its own.
  if (step.replica.blocks.contains(step.replica.highest.block)) follow(step, step.replica.highest);
  report_status(step);
  watch(step);
}

std::optional<ConfigProblem> validate_sizes(const Config& config) {
  if (auto problem = consensus::validate_replicas(config)) return problem;
  if (config.block_requests == 0) return ConfigProblem{"block_requests", "must be at least 1"};
  if (config.chain > 8) return ConfigProblem{"chain", "must be from 1 to 8, or 0 for three certificates"};
  if (config.tenure < 4 || config.tenure > (1U << 20))
    return ConfigProblem{"tenure", "must be from 4 to 2^20: three certificates in a row need four views of one leader"};
  return std::nullopt;
}

std::optional<ConfigProblem> validate_ticks(const Config& config) {
  constexpr std::uint64_t kMost = 1ULL << 40;  // so that no sum of a run's ticks overflows
  if (config.view_ticks == 0 || config.view_ticks > kMost) return ConfigProblem{"view_ticks", "must be from 1 to 2^40"};
  if (config.retry_ticks == 0 || config.retry_ticks > kMost)
    return ConfigProblem{"retry_ticks", "must be from 1 to 2^40"};
  if (config.status_ticks > kMost) return ConfigProblem{"status_ticks", "must be from 0 (none) to 2^40"};
  return std::nullopt;
}

}  // namespace

void apply(Durable& durable, const Record& record) {
  std::visit(Overloaded{
                 [&](const Voted& voted) { durable.voted = voted.view; },
                 [&](const Locked& locked) { durable.locked = locked; },
                 [&](const Stored& stored) { durable.blocks[stored.digest] = stored.block; },
                 [&](const Certified& certified) { durable.highest = certified.highest; },
                 [&](const Decided& decided) { durable.decisive = decided.certificate; },
                 [&](const Pending& pending) { durable.pending = pending; },
                 [&](const Rooted& rooted) {
                   durable.stable = rooted.stable;
                   (void)cut_chain(durable.blocks, digest_of(rooted.stable.snapshot.block),
                                   {durable.locked.block, durable.highest.block, durable.decisive.block});
                 },
             },
             record);
}

// The certificate of view 0 is that of the first block, whatever a fresh durable value says.
State Protocol::initial(const Config& config, ProcessId self, const Durable& durable) {
  if (self.value >= config.n) return {Client{durable.pending, false, 0, {}}};
  Replica replica;
  replica.voted = replica.proposed = durable.voted;
  replica.locked = durable.locked.view > 0 ? durable.locked : Locked{0, first_digest()};
  replica.highest = durable.highest.view > 0 ? durable.highest : hotstuff::Certificate{0, first_digest(), {}};
  replica.decisive = durable.decisive;
  replica.blocks = durable.blocks;
  replica.stable = durable.stable;
  replica.latest = durable.stable.snapshot;
  replica.height = durable.stable.snapshot.height;
  replica.machine = durable.stable.snapshot.machine;
  replica.committed = digest_of(durable.stable.snapshot.block);  // the first block's, where there is no checkpoint
  replica.blocks.emplace(replica.committed, durable.stable.snapshot.block);
  drop_unrooted(replica);
  replica.view = std::max(durable.voted, replica.highest.view + 1);
  return {std::move(replica)};
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state.part)) return HotstuffClient{config, *client, context}.start();
  Replica& replica = std::get<Replica>(state.part);
  const Step step{config, replica, context};
  if (replica.blocks.size() > 1 || replica.height > 0) take_up_again(step);
  batch_window(step).start(config);
  if (config.status_ticks > 0) context.set_timer(StatusDue{}, Ticks{config.status_ticks});
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (auto* replica = std::get_if<Replica>(&state.part))
    return replica_message({config, *replica, context}, from, message);
  if (const auto* reply = std::get_if<Reply>(&message))
    HotstuffClient{config, std::get<Client>(state.part), context}.on_reply(from, *reply);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state.part)) return HotstuffClient{config, *client, context}.on_timer(timer);
  const Step step{config, std::get<Replica>(state.part), context};
  if (std::holds_alternative<ViewTimeout>(timer)) on_view_timeout(step);
  if (std::holds_alternative<StatusDue>(timer)) on_status_due(step);
  if (std::holds_alternative<consensus::WindowDue>(timer)) batch_window(step).on_due(config.n);
}

std::vector<Gauge> Protocol::gauges(const State& state) {
  const auto* replica = std::get_if<Replica>(&state.part);
  if (replica == nullptr) return {};
  return {{"view", replica->view},
          {"committed_height", replica->height},
          {"highest_certified_view", replica->highest.view},
          {"stable_checkpoint", replica->stable.snapshot.height},
          {"pending_requests", replica->pending.size()},
          {"log_end", replica->height}};
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (auto problem = validate_sizes(config)) return problem;
  if (auto problem = validate_ticks(config)) return problem;
  if (auto problem = consensus::validate_register(config)) return problem;
  return check_resilience(config.n, config.t, 3);
}

// A replica without its folder is one of the t Byzantine ones, which campaigns try as wiped_disk.
bool Protocol::lose_folder(const Config& config, ProcessId self, Durable& durable) {
  durable = {};
  return self.value >= config.n && consensus::opens_sessions(config);
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  return Problem::of_voters(config.n, config.clients, config.operations, correct);
}

Config Protocol::second_face(const Config& config) {
  Config second = config;
  second.last_client_first = !config.last_client_first;
  return second;
}

static_assert(Process<Protocol>);

}  // namespace parley::hotstuff
