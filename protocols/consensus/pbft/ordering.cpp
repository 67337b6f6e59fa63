// Normal operation: requests are ordered in three phases and executed in order (sections 4.1 and 4.2).
#include <algorithm>

#include "protocols/consensus/client_turns.hpp"
#include "protocols/consensus/pbft/handlers.hpp"
#include "protocols/consensus/pbft/rules.hpp"

namespace parley::pbft {

namespace {

using problems::ClientCommand;

bool in_current_window(const Step& step, View view, Sequence sequence) {
  return step.replica.active && view == step.replica.view && in_window(step.config, step.replica.stable, sequence);
}

// Clients whose pending request has a number above those executed.
ProcessSet clients_under_way(const Replica& replica) {
  ProcessSet clients;
  for (std::size_t at = replica.executed - replica.stable; at < replica.slots.size(); ++at) {
    if (!replica.slots[at].proposal) continue;
    for (const Signed<Request>& request : replica.slots[at].proposal->requests) {
      const auto pending = replica.pending.find(request.signer());
      if (pending != replica.pending.end() && pending->second.statement().request == request.statement().request)
        clients.insert(request.signer());
    }
  }
  return clients;
}

// What waits for a number, as much as may have one.
Requests next_requests(const Step& step, std::uint64_t window) {
  Replica& replica = step.replica;
  consensus::BatchTurn turn{step.config.batch_requests, replica.next};
  const Sequence ordered = replica.next - 1 - replica.stable;
  if (ordered > 0 && ordered <= replica.slots.size() && replica.slots[ordered - 1].proposal)
    turn.previous = replica.slots[ordered - 1].proposal->requests;
  if (const auto overdue = std::exchange(replica.overdue, {})) turn.urgent = *overdue;
  turn.window = window;
  return consensus::requests_in_turn(step.config, replica.pending, clients_under_way(replica), turn);
}

void reply(const Step& step, ProcessId client, const raft::Session& session) {
  step.context.send(client, Reply{step.replica.view, session.request, session.result});
}

void execute(const Step& step, std::uint64_t index, const Signed<Request>& request) {
  Replica& replica = step.replica;
  const ClientCommand command = consensus::command_of(request);
  step.context.emit(problems::Applied{index, 0, command});
  // The session executes a request once, however often a faulty primary orders it (section 4.1, exactly once).
  const raft::Session& session = raft::execute(replica.machine, command);
  if (raft::answers(session, command.request, command.operation)) reply(step, command.client, session);
  const auto waiting = replica.pending.find(command.client);
  if (waiting != replica.pending.end() && waiting->second.statement().request <= session.request)
    replica.pending.erase(waiting);
}

// Each number has as many places in the log as it may have requests; those that are left over change nothing.
void execute(const Step& step, const Requests& requests) {
  const std::uint64_t last = ++step.replica.executed * step.config.batch_requests;
  std::uint64_t index = last - step.config.batch_requests;
  for (const Signed<Request>& request : requests) execute(step, ++index, request);
  while (index < last) step.context.emit(problems::Applied{++index, 0, std::nullopt});
}

void check_committed(const Step& step, Slot& slot) {
  if (slot.committed || !is_committed(step.config, slot)) return;
  slot.committed = true;
  step.replica.committed.emplace(slot.proposal->ordering.statement().sequence, slot.proposal->requests);
  execute_committed(step);
}

// Counts the first commit of each replica. Returns whether it counted.
bool count_commit(Slot& slot, ProcessId from, const Digest& digest) {
  Tally* mine = nullptr;
  for (Tally& tally : slot.commits) {
    if (tally.from.contains(from)) return false;
    if (tally.digest == digest) mine = &tally;
  }
  if (mine == nullptr) mine = &slot.commits.emplace_back(Tally{digest, {}});
  mine->from.insert(from);
  return true;
}

// Keeps the certificate, durable before the commit that rests on it leaves: the replica must be able to prove to later
// views what it commits to.
void check_prepared(const Step& step, Slot& slot) {
  if (slot.prepared || !is_prepared(step.config, slot)) return;
  slot.prepared = true;
  std::sort(slot.acceptances.begin(), slot.acceptances.end(),
            [](const auto& a, const auto& b) { return a.signer() < b.signer(); });
  const Ordering& ordering = slot.proposal->ordering.statement();
  Certificate& certificate = step.replica.prepared[ordering.sequence];
  certificate = {*slot.proposal, std::move(slot.acceptances)};
  slot.acceptances = {};
  step.context.persist(Prepared{certificate});
  step.context.broadcast(Commit{ordering.view, ordering.sequence, ordering.digest});
  count_commit(slot, step.self(), ordering.digest);
  check_committed(step, slot);
}

std::uint64_t bytes_in_flight(const Replica& replica) {
  std::uint64_t bytes = 0;
  for (std::size_t at = replica.executed - replica.stable; replica.window && at < replica.slots.size(); ++at)
    if (replica.slots[at].proposal) bytes += consensus::wire_bytes(replica.slots[at].proposal->requests);
  return bytes;
}

void order(const Step& step, Requests requests) {
  if (step.replica.window && !step.replica.window->round) {
    step.replica.timed = step.replica.next;
    batch_window(step).begin_round();
    batch_window(step).note(requests, bytes_in_flight(step.replica));
  }
  const Ordering ordering{step.replica.view, step.replica.next++, digest_of_requests(requests)};
  PrePrepare proposal{step.context.sign(ordering), std::move(requests)};
  step.context.persist(Accepted{proposal});
  step.context.broadcast(proposal);
  accept(step, std::move(proposal));
}

// Further long requests wait, or they would fill the queues that votes need.
bool has_much_bulk_in_flight(const Step& step) {
  if (!limits_bulk(step)) return false;
  const consensus::ByteLimits limits = consensus::limits_of(step.config);
  const Replica& replica = step.replica;
  std::size_t bytes = 0;
  for (std::size_t at = replica.executed - replica.stable; at < replica.slots.size(); ++at)
    if (replica.slots[at].proposal) bytes += consensus::bulk_of(replica.slots[at].proposal->requests, limits);
  return bytes > limits.batch();
}

bool is_executed(const Replica& replica, const Signed<Request>& request) {
  return request.statement().request <= raft::session_of(replica.machine, request.signer()).request;
}

}  // namespace

void await(const Step& step, const Signed<Request>& request) {
  if (is_executed(step.replica, request)) return;
  const auto [place, fresh] = step.replica.pending.emplace(request.signer(), request);
  if (!fresh && place->second.statement().request < request.statement().request) place->second = request;
}

void await_all(const Step& step, const Requests& requests) {
  for (const Signed<Request>& request : requests) await(step, request);
}

// Requests are executed in order of their numbers, when all lower ones have been (section 4.2, safety).
void execute_committed(const Step& step) {
  Replica& replica = step.replica;
  const Sequence before = replica.executed;
  bool has_served = false;  // old requests under new numbers buy a primary no time
  for (auto next = replica.committed.find(replica.executed + 1); next != replica.committed.end();
       next = replica.committed.find(replica.executed + 1)) {
    for (const Signed<Request>& request : next->second) has_served = has_served || !is_executed(replica, request);
    execute(step, next->second);
    if (is_checkpoint_due(step)) take_checkpoint(step);
  }
  if (replica.executed == before) return;
  if (replica.timed && *replica.timed <= replica.executed) batch_window(step).end_round();
  if (has_served) replica.attempts = 0;
  has_served ? rewatch(step) : watch(step);
  propose_pending(step);
}

bool is_primary(const Step& step) {
  return primary_of(step.config, step.replica.view) == step.self();
}

bool limits_bulk(const Step& step) {
  return consensus::limits_bulk(step.config, step.replica.machine);
}

bool is_loaded(const Replica& replica) {
  std::uint64_t bytes = 0;
  return replica.window && std::ranges::any_of(replica.pending, [&](const auto& waiting) {
           return (bytes += consensus::wire_bytes(waiting.second)) > consensus::kSmallBatchBytes;
         });
}

Slot& slot_at(Replica& replica, Sequence sequence) {
  const auto place = static_cast<std::size_t>(sequence - replica.stable - 1);
  if (place >= replica.slots.size()) replica.slots.resize(place + 1);
  return replica.slots[place];
}

void propose_pending(const Step& step) {
  Replica& replica = step.replica;
  if (!replica.active || !is_primary(step)) return;
  const auto may_order = [&] {
    const bool has_room = step.config.pipeline == 0 || replica.next <= replica.executed + step.config.pipeline;
    return has_room && in_window(step.config, replica.stable, replica.next) && !has_much_bulk_in_flight(step);
  };
  while (may_order()) {
    const std::uint64_t window = batch_window(step).bytes();
    const std::uint64_t in_flight = bytes_in_flight(replica);
    if (in_flight >= window) return;
    Requests requests = next_requests(step, window - in_flight);
    if (requests.empty()) return;
    if (limits_bulk(step)) consensus::limit_bulk(requests, replica.next, consensus::limits_of(step.config));
    order(step, std::move(requests));  // what is ordered may be executed at once
  }
}

void on_client_request(const Step& step, ProcessId from, const ClientRequest& message) {
  if (!valid_request(step.config, message.request)) return;
  const ProcessId client = message.request.signer();
  const raft::Session session = raft::session_of(step.replica.machine, client);
  const Request& request = message.request.statement();
  if (auto result = raft::reply_to_used(step.replica.machine, session, request.request, request.operation))
    step.context.send(client, Reply{step.replica.view, request.request, *std::move(result)});
  if (request.request <= session.request) return;
  // Under load, clients ask again because they queue at the primary, so each request is relayed once.
  const auto known = step.replica.pending.find(client);
  const bool is_repeated = known != step.replica.pending.end() && known->second.statement().request == request.request;
  await(step, message.request);
  watch(step);
  if (step.replica.active && is_primary(step)) return propose_pending(step);
  if (is_repeated && is_loaded(step.replica)) return;
  if (from == client) step.context.send(primary_of(step.config, step.replica.view), message);
}

void accept(const Step& step, PrePrepare proposal) {
  const Ordering ordering = proposal.ordering.statement();
  Slot& slot = slot_at(step.replica, ordering.sequence);
  await_all(step, proposal.requests);
  slot.proposal = std::move(proposal);
  std::erase_if(slot.acceptances,
                [&](const auto& acceptance) { return acceptance.statement().digest != ordering.digest; });
  if (!is_primary(step)) {
    Signed<Acceptance> own = step.context.sign(Acceptance{ordering.view, ordering.sequence, ordering.digest});
    step.context.broadcast(Prepare{own});
    if (slot.accepted.insert(step.self())) slot.acceptances.push_back(std::move(own));
  }
  watch(step);
  check_prepared(step, slot);
}

// What is accepted is durable before the prepare leaves: a restarted replica must not accept another.
void on_pre_prepare(const Step& step, const PrePrepare& proposal) {
  if (is_primary(step) || !may_accept(step.config, step.replica, proposal)) return;
  step.context.persist(Accepted{proposal});
  accept(step, proposal);
}

void on_prepare(const Step& step, const Prepare& prepare) {
  const Acceptance& acceptance = prepare.acceptance.statement();
  const ProcessId signer = prepare.acceptance.signer();
  if (!in_current_window(step, acceptance.view, acceptance.sequence)) return;
  Slot& slot = slot_at(step.replica, acceptance.sequence);
  if (slot.prepared || signer.value >= step.config.n || signer == primary_of(step.config, acceptance.view)) return;
  if (!slot.accepted.insert(signer)) return;
  if (slot.proposal && slot.proposal->ordering.statement().digest != acceptance.digest) return;
  if (slot.acceptances.empty()) slot.acceptances.reserve(quorum(step.config));
  slot.acceptances.push_back(prepare.acceptance);
  check_prepared(step, slot);
}

void on_commit(const Step& step, ProcessId from, const Commit& commit) {
  if (!in_current_window(step, commit.view, commit.sequence)) return;
  Slot& slot = slot_at(step.replica, commit.sequence);
  if (slot.committed || !count_commit(slot, from, commit.digest)) return;
  check_committed(step, slot);
}

// For a replica that missed votes that nobody repeats, as they are of another view or discarded.
void on_executed(const Step& step, ProcessId from, const Executed& message) {
  Replica& replica = step.replica;
  if (message.sequence <= replica.executed || !in_window(step.config, replica.stable, message.sequence)) return;
  if (!valid_requests(step.config, message.requests)) return;
  InlineVector<Report, 1>& reports = replica.reported[message.sequence];
  Report* same = nullptr;
  for (Report& report : reports) {
    if (report.from.contains(from)) return;
    if (report.requests == message.requests) same = &report;
  }
  if (same == nullptr) same = &reports.emplace_back(Report{message.requests, {}});
  same->from.insert(from);
  if (same->from.size() < weak_quorum(step.config)) {
    await_all(step, message.requests);
    return watch(step);
  }
  replica.committed.emplace(message.sequence, message.requests);
  execute_committed(step);
}

}  // namespace parley::pbft
