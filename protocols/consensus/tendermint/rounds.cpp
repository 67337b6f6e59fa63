// The rules of the paper's Algorithm 1, to whose lines the comments refer.
#include "protocols/consensus/tendermint/handlers.hpp"

namespace parley::tendermint {
namespace {

// Messages further ahead, in heights or in rounds, are dropped. That bounds what a Byzantine validator can have stored.
constexpr std::uint64_t kLookahead = 16;

ProcessId proposer(const Node& node, Height height, Round round) {
  return node.committee.leader((height - 1) + (round - 1));
}

RoundLog* log_of(const Node& node, Height height, Round round) {
  const Position& here = node.self.position;
  const Round reached = height == here.height ? here.round : 1;
  if (height < here.height || height > here.height + kLookahead || round > reached + kLookahead) return nullptr;
  return &node.self.log[height][round];
}

template <class Vote>
void count(const Node& node, const Signed<Vote>& vote, Step step, Tally<Vote> RoundLog::*member) {
  const Vote& said = vote.statement();
  if (vote.signer().value >= node.config.n) return;
  note_position(node, vote.signer(), {said.height, said.round, step});
  RoundLog* log = log_of(node, said.height, said.round);
  if (log == nullptr) return;
  Tally<Vote>& tally = log->*member;
  if (!tally.quorum.empty() || !tally.voters.insert(vote.signer())) return;
  auto same = std::ranges::find_if(tally.partial, [&](const auto& votes) { return votes.is_about(said); });
  if (same == tally.partial.end()) same = tally.partial.emplace(same);
  same->add(node.committee, vote);
  if (same->has_quorum(node.committee)) tally = {{}, {}, std::move(*same)};
}

template <class Vote>
bool is_for(const Tally<Vote>& tally, const Digest& id) {
  return !tally.quorum.empty() && tally.quorum.statement().block == id;
}

// The stake of those who are at this height and have come at least so far.
std::uint64_t stake_at(const Node& node, Round round, Step step) {
  const Position position{node.self.position.height, round, step};
  std::uint64_t stake = 0;
  for (ProcessId id{0}; id.value < node.config.n; ++id.value)
    if (node.self.seen[id].height == position.height && position <= node.self.seen[id])
      stake += node.committee.weight(id);
  return stake;
}

// A vote is durable before it leaves, so a restarted validator neither votes twice nor forgets its lock.
template <class Vote>
void cast(const Node& node, const Vote& vote) {
  keep(node, vote);
  node.self.position = node.self.kept.voted;
  const Signed<Vote> own = node.context.sign(vote);
  node.context.broadcast(own);
  handle(node, node.context.self(), own);
}

void prevote(const Node& node, const Digest& id, Round valid_round) {
  node.context.cancel_timer(Timeout{Step::kPropose});
  cast(node, Prevote{node.self.position.height, node.self.position.round, id, valid_round});
}

void precommit(const Node& node, const Digest& id) {
  node.context.cancel_timer(Timeout{Step::kPrevote});
  cast(node, Precommit{node.self.position.height, node.self.position.round, id});
}

// Returns whether this is the first time in the round.
bool schedule(const Node& node, Step step) {
  if (std::exchange(node.self.scheduled[static_cast<std::size_t>(step)], true)) return false;
  const std::uint64_t ticks = node.config.timeout_ticks * (node.self.position.round + 1) / 2;
  node.context.set_timer(Timeout{step}, Ticks{ticks});
  return true;
}

bool has_valid_polka(const Node& node, const ValidBlock& value, Height height) {
  return value.polka.has_quorum(node.committee) && value.polka.statement().height == height &&
         value.polka.statement().block == id_of(value.block);
}

// Lines 42 and 43. Returns whether the polka is new.
bool remember(const Node& node, const Block& block, const Polka& polka) {
  const auto known = node.self.kept.polkas.find(node.self.position.height);
  if (known != node.self.kept.polkas.end() && has_polka(known->second, polka.statement())) return false;
  keep(node, ValidBlock{block, polka});
  return true;
}

// An idle chain makes no blocks.
bool has_work(const Node& node) {
  if (!node.self.store.mempool.empty()) return true;
  if (node.self.position.round > 1) return true;
  return stake_at(node, 1, Step::kPrevote) >= node.committee.third();
}

// Lines 14 to 21.
void propose(const Node& node) {
  Validator& self = node.self;
  const auto [height, round, step] = self.position;
  if (!has_work(node) || !schedule(node, Step::kPropose)) return;
  batch_window(node).begin_round();
  if (proposer(node, height, round) != node.context.self()) return;
  Proposal proposal{height, round, self.kept.valid};
  if (proposal.value.polka.empty())
    proposal.value.block = {decided_at(self, height - 1),
                            self.store.take_batch(node.config.block_requests, 0, 0, batch_window(node).bytes())};
  handle(node, node.context.self(), proposal);
  node.context.broadcast(std::move(proposal));
}

// Lines 22 to 33, without the exception for the locked block itself: with it, no vote could prove a broken lock.
void answer_proposal(const Node& node, const RoundLog& log) {
  const ValidBlock& value = *log.proposal;
  if (!value.polka.empty()) remember(node, value.block, value.polka);
  if (extends_chain(node.self, value.block) && node.self.kept.locked_round <= value.round())
    return prevote(node, log.id, value.round());
  prevote(node, kNil, 0);
}

// Lines 34 to 46. Returns whether there is a new valid block.
bool answer_prevotes(const Node& node, const RoundLog& log) {
  const bool has_block = log.proposal && is_for(log.prevotes, log.id);
  const bool is_new = has_block && remember(node, log.proposal->block, log.prevotes.quorum);
  if (node.self.position.step == Step::kPrevote) {
    if (has_block) {
      precommit(node, log.id);
    } else if (is_for(log.prevotes, kNil)) {
      precommit(node, kNil);
    } else if (stake_at(node, node.self.position.round, Step::kPrevote) >= node.committee.quorum()) {
      schedule(node, Step::kPrevote);
    }
  }
  return is_new;
}

// Lines 47 and 48. The paper counts on gossip to bring the polka of a failing round to the next proposer.
void await_next_round(const Node& node, bool has_new_polka) {
  const Round round = node.self.position.round;
  if (stake_at(node, round, Step::kPrecommit) < node.committee.quorum()) return;
  const bool is_news = schedule(node, Step::kPrecommit) || has_new_polka;
  if (is_news && node.self.kept.valid.round() == round) node.context.broadcast(node.self.kept.valid);
}

// Lines 49 and 50.
bool try_to_decide(const Node& node) {
  for (const auto& [round, log] : node.self.log[node.self.position.height]) {
    if (!log.proposal || !is_for(log.precommits, log.id) || !extends_chain(node.self, log.proposal->block)) continue;
    decide(node, {log.proposal->block, log.precommits.quorum});
    return true;
  }
  return false;
}

// Lines 55 and 56.
void skip_rounds(const Node& node) {
  Round highest = ~Round{0};  // that may have enough stake: later rounds never have more
  for (const Position& other : node.self.seen) {
    if (other.round <= node.self.position.round || other.round > highest) continue;
    if (stake_at(node, other.round, Step::kPropose) >= node.committee.third()) {
      start_round(node, other.round);
    } else {
      highest = other.round - 1;
    }
  }
}

}  // namespace

std::uint64_t logged_rounds(const Validator& self) {
  std::uint64_t rounds = 0;
  for (const auto& [height, of_height] : self.log) rounds += of_height.size();
  return rounds;
}

std::uint64_t most_logged_rounds(const Config&, const Validator& self) {
  return self.position.round + (kLookahead + 1) * (kLookahead + 2);
}

void keep(const Node& node, Record record) {
  tendermint::apply(node.self.kept, record);
  node.context.persist(std::move(record));
}

// Lines 11 to 13.
void start_round(const Node& node, Round round) {
  for (const Step step : {Step::kPropose, Step::kPrevote, Step::kPrecommit}) node.context.cancel_timer(Timeout{step});
  node.self.position = {node.self.kept.voted.height, round, Step::kPropose};
  node.self.scheduled = {};
  batch_window(node).end_round();
  node.self.has_moved = true;
}

Digest decided_at(const Validator& self, Height height) {
  if (height == 0) return kNil;
  if (height > self.kept.pruned()) return self.kept.commits_after(height - 1).front().precommits.statement().block;
  return self.kept.chain.empty() ? self.kept.base->checkpoint.snapshot.block : self.kept.chain.front().block.parent;
}

bool extends_chain(const Validator& self, const Block& block) {
  return block.parent == decided_at(self, self.position.height - 1);
}

void note_position(const Node& node, ProcessId who, const Position& position) {
  node.self.seen[who] = std::max(node.self.seen[who], position);
}

void handle(const Node& node, ProcessId from, const Proposal& proposal) {
  const ValidBlock& value = proposal.value;
  RoundLog* log = log_of(node, proposal.height, proposal.round);
  if (log == nullptr || log->proposal || from != proposer(node, proposal.height, proposal.round)) return;
  if (!consensus::is_valid_batch(node.config, value.block.requests) || value.round() >= proposal.round) return;
  if (!value.polka.empty() && !has_valid_polka(node, value, proposal.height)) return;
  batch_window(node).note(value.block.requests);
  log->proposal = value;
  log->id = id_of(value.block);
}

void handle(const Node& node, ProcessId, const Signed<Prevote>& vote) {
  count(node, vote, Step::kPrevote, &RoundLog::prevotes);
}

void handle(const Node& node, ProcessId, const Signed<Precommit>& vote) {
  count(node, vote, Step::kPrecommit, &RoundLog::precommits);
}

void handle(const Node& node, ProcessId, const ValidBlock& value) {
  if (has_valid_polka(node, value, node.self.position.height)) remember(node, value.block, value.polka);
}

// Lines 57 to 67. A timeout is cancelled when its step or round is over.
void on_timeout(const Node& node, Step step) {
  switch (step) {
    case Step::kPropose:
      return prevote(node, kNil, 0);
    case Step::kPrevote:
      return precommit(node, kNil);
    case Step::kPrecommit:
      return start_round(node, node.self.position.round + 1);
  }
}

void advance(const Node& node) {
  const Position& here = node.self.position;
  bool has_new_polka = false;
  do {
    skip_rounds(node);
    const RoundLog& log = node.self.log[here.height][here.round];
    if (here.step == Step::kPropose && !log.proposal) propose(node);
    if (here.step == Step::kPropose && log.proposal) answer_proposal(node, log);
    has_new_polka = answer_prevotes(node, log);
  } while (try_to_decide(node));
  await_next_round(node, has_new_polka);
}

// Lines 51 to 54.
void decide(const Node& node, Commit commit) {
  node.self.log.erase(node.self.position.height);
  keep(node, std::move(commit));
  execute(node, node.self.kept.chain.back(), true);
  if (take_snapshot_if_due(node, node.self.position.height)) claim_snapshot(node);
  start_round(node, 1);
}

void execute(const Node& node, const Commit& commit, bool answers) {
  const Height height = commit.precommits.statement().height;
  node.self.store.execute(height, commit.block.requests, answers, node.context);
  node.self.store.mark(height, node.context);
}

}  // namespace parley::tendermint
