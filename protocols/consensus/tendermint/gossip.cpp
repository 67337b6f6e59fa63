// What stands in for the paper's gossip layer: positions, commits and forks reach every validator despite lost
// messages.
#include "protocols/consensus/tendermint/handlers.hpp"

namespace parley::tendermint {
namespace {

constexpr std::size_t kCommitsPerMessage = 8;

Status status_of(const Validator& self) {
  return {self.position, decided_at(self, self.position.height - 1)};
}

// Adds polkas to the known fork, and reports the validators that they convict.
void investigate(const Node& node, const std::vector<Polka>& polkas) {
  Fork& fork = *node.self.fork;
  for (const Polka& polka : polkas)
    if (!has_polka(fork.polkas, polka.statement())) fork.polkas.push_back(polka);
  for (Evidence& evidence : evidence_in(fork))
    if (node.self.accused.insert(evidence.culprit)) node.context.emit(std::move(evidence));
}

}  // namespace

void on_status_due(const Node& node) {
  Validator& self = node.self;
  node.context.set_timer(StatusDue{}, Ticks{node.config.status_ticks});
  if (!std::exchange(self.has_moved, false)) node.context.broadcast(status_of(self));
  if (!self.fork) return;
  const auto own = self.kept.polkas.find(self.fork->first.statement().height);
  if (own != self.kept.polkas.end()) investigate(node, own->second);
  node.context.broadcast(*self.fork);
}

void handle(const Node& node, ProcessId from, const Status& status) {
  const Durable& kept = node.self.kept;
  note_position(node, from, status.position);
  Height shared = status.position.height - 1;
  if (shared > kept.tip()) return;
  if (shared < kept.pruned()) return node.context.send(from, kept.base->checkpoint);
  if (shared > kept.pruned() && status.tip != decided_at(node.self, shared)) --shared;
  const auto later = kept.commits_after(shared);
  const auto missing = later.first(std::min(kCommitsPerMessage, later.size()));
  if (!missing.empty()) node.context.send(from, Commits{{missing.begin(), missing.end()}});
}

void handle(const Node& node, ProcessId from, const Commits& message) {
  const Validator& self = node.self;
  const Height before = self.position.height;
  for (const Commit& commit : message.commits) {
    if (!commit.precommits.has_quorum(node.committee)) return;
    const Precommit& decided = commit.precommits.statement();
    if (decided.height > self.kept.pruned() && decided.height < self.position.height)
      handle(node, from, Fork{self.kept.commits_after(decided.height - 1).front().precommits, commit.precommits, {}});
    if (decided.height == self.position.height && decided.block == id_of(commit.block) &&
        extends_chain(self, commit.block))
      decide(node, commit);
  }
  if (self.position.height != before) node.context.send(from, status_of(self));
}

// All turn to the lowest fork, so that they pool the polkas of one height.
void handle(const Node& node, ProcessId, const Fork& fork) {
  if (!is_fork(node.committee, fork)) return;
  std::optional<Fork>& known = node.self.fork;
  const Height height = fork.first.statement().height;
  if (!known || height < known->first.statement().height) known = {fork.first, fork.second, {}};
  if (height == known->first.statement().height) investigate(node, fork.polkas);
}

}  // namespace parley::tendermint
