// Pruning and state transfer, in the manner of PBFT's checkpoints.
//
// All validators take snapshots at the same heights and sign claims to them. With a quorum of claims, any validator can
// hand the snapshot to one that lags. A third of the stake would do for safety, but that third could then make up a
// state and leave no evidence. The blocks of one more interval stay, to detect forks and for those who lag a little.
#include "protocols/consensus/raft/machine_digest.hpp"
#include "protocols/consensus/tendermint/handlers.hpp"

namespace parley::tendermint {
namespace {

// Adding up an interval's bytes takes long beside a block of short requests, so only every so many of those do it.
constexpr Height kHeightsPerCount = 16;
constexpr consensus::ByteLimits kEveryRequest{0};

Claim claim_of(const Snapshot& snapshot) {
  return {snapshot.height, snapshot.block, snapshot.applied, raft::machine_digest(snapshot.machine)};
}

NextCheckpoint& next_checkpoint(Validator& self) {
  return self.next ? *self.next : self.next.emplace();
}

// It depends on the chain alone, so all validators agree.
bool is_snapshot_due(const Node& node, Height height) {
  if (height % node.config.checkpoint_heights == 0) return true;
  const Validator& self = node.self;
  const Height last = std::max(self.kept.checkpoint_height(), self.next ? self.next->snapshot.height : 0);
  const auto interval = self.kept.commits_after(last).first(height - last);
  if (height % kHeightsPerCount != 0 && consensus::bulk_of(interval.back().block.requests) == 0) return false;
  std::size_t bytes = 0;
  for (const Commit& commit : interval) bytes += consensus::bulk_of(commit.block.requests, kEveryRequest);
  return bytes >= consensus::kBulkPerCheckpoint;
}

void report_pruning(const Node& node) {
  if (node.self.kept.pruned() > 0) node.context.emit(Pruned{node.self.kept.pruned()});
}

}  // namespace

bool take_snapshot_if_due(const Node& node, Height height) {
  Validator& self = node.self;
  if (!is_snapshot_due(node, height)) return false;
  next_checkpoint(self).snapshot = {height, decided_at(self, height), self.store.applied, self.store.machine};
  return true;
}

// A lost claim is not repeated: the next snapshot makes up for it.
void claim_snapshot(const Node& node) {
  const Signed<Claim> own = node.context.sign(claim_of(node.self.next->snapshot));
  node.context.broadcast(own);
  handle(node, node.context.self(), own);
}

void handle(const Node& node, ProcessId from, const Signed<Claim>& claim) {
  NextCheckpoint& next = next_checkpoint(node.self);
  next.claims[from] = claim;
  if (next.snapshot.height <= node.self.kept.checkpoint_height()) return;
  Certificate<Claim> claims{{next.claims.at(node.context.self())}};
  for (const auto& [sender, other] : next.claims) claims.add(node.committee, other);
  if (!claims.has_quorum(node.committee)) return;
  keep(node, Checkpoint{next.snapshot, std::move(claims)});
  report_pruning(node);
}

// It forgets only votes and locks of decided heights, at which it never votes again.
void handle(const Node& node, ProcessId, const Checkpoint& checkpoint) {
  Validator& self = node.self;
  const auto& [snapshot, claims] = checkpoint;
  if (snapshot.height < self.position.height || !claims.has_quorum(node.committee)) return;
  const Digest& machine = claims.statement().machine;
  if (!claims.is_about({snapshot.height, snapshot.block, snapshot.applied, machine}) ||
      !raft::has_digest(snapshot.machine, machine))
    return;
  keep(node, checkpoint);
  self.log.erase(self.log.begin(), self.log.upper_bound(snapshot.height));
  restore(node);
  start_round(node, 1);
  self.has_moved = false;  // it still lacks the blocks after the checkpoint
}

void prune(Durable& durable, const Checkpoint& checkpoint) {
  Height pruned = durable.checkpoint_height();
  if (checkpoint.snapshot.height <= pruned) return;
  if (checkpoint.snapshot.height > durable.tip()) {
    pruned = checkpoint.snapshot.height;
    durable = {};
    durable.voted = {pruned + 1};
  } else {
    durable.chain.erase(durable.chain.begin(), durable.chain.end() - std::ssize(durable.commits_after(pruned)));
    durable.polkas.erase(durable.polkas.begin(), durable.polkas.upper_bound(pruned));
  }
  durable.base = Base{checkpoint, pruned};
}

void restore(const Node& node) {
  Validator& self = node.self;
  if (self.kept.base) {
    self.store.applied = self.kept.base->checkpoint.snapshot.applied;
    self.store.machine = self.kept.base->checkpoint.snapshot.machine;
    self.store.drop_executed();
  }
  node.context.emit(problems::Restored{self.store.applied});
  report_pruning(node);
  Height height = self.kept.checkpoint_height();
  bool has_snapshot = false;
  for (const Commit& commit : self.kept.commits_after(height)) {
    execute(node, commit, false);
    has_snapshot |= take_snapshot_if_due(node, ++height);
  }
  if (has_snapshot) claim_snapshot(node);
}

}  // namespace parley::tendermint
