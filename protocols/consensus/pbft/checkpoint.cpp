// Checkpoints, garbage collection (section 4.3), and bringing up to date a replica that missed discarded messages.
#include <algorithm>

#include "protocols/consensus/pbft/handlers.hpp"
#include "protocols/consensus/pbft/rules.hpp"
#include "protocols/consensus/raft/machine_digest.hpp"
#include "protocols/core/equal.hpp"

namespace parley::pbft {

namespace {

void erase_up_to(Replica& replica, Sequence sequence) {
  const auto gone = std::min<std::size_t>(sequence - replica.stable, replica.slots.size());
  replica.slots.erase(replica.slots.begin(), replica.slots.begin() + static_cast<std::ptrdiff_t>(gone));
  replica.prepared.erase(replica.prepared.begin(), replica.prepared.upper_bound(sequence));
  replica.committed.erase(replica.committed.begin(), replica.committed.upper_bound(sequence));
  replica.reported.erase(replica.reported.begin(), replica.reported.upper_bound(sequence));
  replica.snapshots.erase(replica.snapshots.begin(), replica.snapshots.lower_bound(sequence));
  replica.claims.erase(replica.claims.begin(), replica.claims.upper_bound(sequence));
}

// "A checkpoint with a proof is stable" (section 4.3): all messages up to it are discarded, and the window moves.
// REQUIRES: the replica has the state at `sequence`.
void move_window(const Step& step, Sequence sequence, const StableProof& proof) {
  Replica& replica = step.replica;
  erase_up_to(replica, sequence);
  replica.stable = sequence;
  replica.proof = proof;
  replica.next = std::max(replica.next, sequence + 1);
  step.context.persist(Stable{sequence, proof, replica.snapshots.at(sequence)});
  propose_pending(step);
}

// Beyond the window a process keeps one claim, so that a liar cannot fill the memory.
void make_room(Replica& replica, ProcessId signer, Sequence sequence) {
  Sequence& ahead = replica.ahead[signer];
  const auto place = replica.claims.find(ahead);
  if (ahead != sequence && place != replica.claims.end()) {
    std::erase_if(place->second.claims, [&](const auto& claim) { return claim.signer() == signer; });
    place->second.from.erase(signer);
    if (place->second.from.empty()) replica.claims.erase(place);
  }
  ahead = sequence;
}

bool may_count_claim(const Step& step, Sequence sequence) {
  return is_checkpoint(step.config, sequence) || limits_bulk(step) || step.replica.snapshots.contains(sequence);
}

// Only the present state is at hand. A replica that has gone on is met at a later checkpoint.
void take_extra_checkpoint(const Step& step, Sequence sequence) {
  if (takes_extra_checkpoints(step.config) && sequence == step.replica.executed &&
      !step.replica.snapshots.contains(sequence))
    take_checkpoint(step);
}

void count_claim(const Step& step, const Signed<StateClaim>& claim) {
  Replica& replica = step.replica;
  const Sequence sequence = claim.statement().sequence;
  if (sequence <= replica.stable || !may_count_claim(step, sequence)) return;
  if (!in_window(step.config, replica.stable, sequence)) make_room(replica, claim.signer(), sequence);
  Claims& claims = replica.claims[sequence];
  if (!claims.from.insert(claim.signer())) return;
  claims.claims.push_back(claim);
  if (sequence > replica.executed || claims.from.size() < quorum(step.config)) return;
  if (const std::optional<StableProof> proof = stable_proof(step.config, claims.claims))
    learn_stable(step, sequence, *proof);
}

}  // namespace

bool is_checkpoint_due(const Step& step) {
  const Replica& replica = step.replica;
  if (is_checkpoint(step.config, replica.executed)) return true;
  const consensus::ByteLimits limits = consensus::limits_of(step.config);
  if (!limits_bulk(step) || consensus::bulk_of(replica.committed.at(replica.executed), limits) == 0) return false;
  std::size_t bytes = 0;
  for (Sequence sequence = replica.snapshots.rbegin()->first + 1; sequence <= replica.executed; ++sequence)
    bytes += consensus::bulk_of(replica.committed.at(sequence), limits);
  return bytes >= limits.checkpoint;
}

void take_checkpoint(const Step& step) {
  Replica& replica = step.replica;
  replica.snapshots[replica.executed] = replica.machine;
  const Digest state = raft::machine_digest(replica.machine, step.config.checkpoint_bytes);
  const Signed<StateClaim> claim = step.context.sign(StateClaim{replica.executed, state});
  step.context.broadcast(Checkpoint{claim});
  count_claim(step, claim);
}

Sequence last_proved(const Replica& replica) {
  Sequence last = replica.stable;
  while (last < replica.executed && replica.prepared.contains(last + 1)) ++last;
  return last;
}

// What a replica executes on the reports of others is neither on its disk nor in its view changes. If disks are
// replaced one by one, no certificate of it is left. A stable checkpoint takes their place, but an idle store reaches
// none. So the replica claims one where it stands, and the others join it. Safety does not depend on where checkpoints
// lie.
void plan_checkpoint(const Step& step) {
  const Replica& replica = step.replica;
  if (takes_extra_checkpoints(step.config) && replica.pending.empty() && last_proved(replica) < replica.executed)
    step.context.set_timer(CheckpointDue{}, Ticks{1});
}

void on_checkpoint_due(const Step& step) {
  take_extra_checkpoint(step, step.replica.executed);
}

void on_checkpoint(const Step& step, const Checkpoint& message) {
  if (message.claim.signer().value >= step.config.n) return;
  take_extra_checkpoint(step, message.claim.statement().sequence);
  count_claim(step, message.claim);
}

void learn_stable(const Step& step, Sequence sequence, const StableProof& proof) {
  Replica& replica = step.replica;
  if (sequence > replica.stable && replica.snapshots.contains(sequence)) move_window(step, sequence, proof);
}

// The state is checked against the digest that a quorum claimed, so it does not matter who sent it.
void on_state_transfer(const Step& step, const StateTransfer& transfer) {
  Replica& replica = step.replica;
  if (transfer.sequence <= replica.stable || !valid_proof(step.config, transfer.sequence, transfer.proof)) return;
  if (transfer.sequence <= replica.executed) return learn_stable(step, transfer.sequence, transfer.proof);
  const std::size_t paged_bytes = step.config.checkpoint_bytes;
  if (!raft::has_digest(transfer.machine, transfer.proof.front().statement().state, paged_bytes)) return;
  const bool has_served = !equal(replica.machine.sessions, transfer.machine.sessions);
  replica.machine = raft::fetch_machine(transfer.machine, replica.machine, paged_bytes);
  replica.executed = transfer.sequence;
  replica.snapshots[transfer.sequence] = replica.machine;
  step.context.emit(problems::Restored{transfer.sequence * step.config.batch_requests});
  std::erase_if(replica.pending, [&](const auto& waiting) {
    return waiting.second.statement().request <= raft::session_of(replica.machine, waiting.first).request;
  });
  move_window(step, transfer.sequence, transfer.proof);
  has_served ? rewatch(step) : watch(step);
  execute_committed(step);
}

}  // namespace parley::pbft
