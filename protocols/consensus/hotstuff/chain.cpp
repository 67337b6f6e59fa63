// Blocks and what follows from certificates for them: locks and decisions (algorithm 4, update and onCommit), and the
// fetching of branches that a replica missed.
#include <algorithm>
#include <span>

#include "protocols/consensus/bulk.hpp"
#include "protocols/consensus/hotstuff/handlers.hpp"
#include "protocols/consensus/hotstuff/rules.hpp"

namespace parley::hotstuff {

namespace {

constexpr std::size_t kFetched = 64;  // blocks in one message

void execute(const Step& step, const Signed<Request>& request) {
  Replica& replica = step.replica;
  const problems::ClientCommand command = consensus::command_of(request);
  step.context.emit(problems::Applied{++replica.height, 0, command});
  // The session executes a request once, however often leaders propose it.
  const raft::Session& session = raft::execute(replica.machine, command);
  if (raft::answers(session, command.request, command.operation))
    step.context.send(command.client, Reply{replica.view, session.request, session.result});
  const auto waiting = replica.pending.find(command.client);
  if (waiting != replica.pending.end() && waiting->second.statement().request <= session.request)
    replica.pending.erase(waiting);
}

void execute(const Step& step, const Digest& digest) {
  Replica& replica = step.replica;
  const std::uint64_t before = replica.height;
  const std::vector<Signed<Request>>& requests = replica.blocks.at(digest).requests;
  if (requests.empty()) step.context.emit(problems::Applied{++replica.height, 0, std::nullopt});
  for (const Signed<Request>& request : requests) execute(step, request);
  checkpoint_after(step, before, digest);
}

// Executes the branch from the last decided block, which is left out, to `decided`.
void decide(const Step& step, const Digest& decided) {
  Replica& replica = step.replica;
  const View bottom = replica.blocks.at(replica.committed).view;
  std::vector<Digest> branch;
  for (auto at = replica.blocks.find(decided); at != replica.blocks.end() && at->second.view > bottom;
       at = replica.blocks.find(at->second.parent))
    branch.push_back(at->first);
  if (branch.empty()) return;
  replica.committed = decided;
  for (auto at = branch.rbegin(); at != branch.rend(); ++at) execute(step, *at);
}

// `view` is that of `block`, which has a certificate.
void look_for(const Step& step, ProcessId from, const Digest& block, View view) {
  Search& search = step.replica.search;
  // All are asked, since a Byzantine replica may have begun the search.
  if (keeps_search(step.replica, view)) return step.context.broadcast(FetchBlock{*search.wanted});
  // To begin at the tip with every proposal would never close a long gap. Without checkpoints some correct replica has
  // the rest of the branch; with them it may be forgotten, and a snapshot closes the gap.
  if (step.config.checkpoint_interval == 0 && search.wanted && !search.branch.empty())
    return step.context.broadcast(FetchBlock{*search.wanted});
  search.wanted = block;
  search.branch.clear();
  if (from != step.self()) step.context.send(from, FetchBlock{block});
}

void keep(const Step& step, const Digest& digest, const Block& block) {
  if (step.replica.blocks.emplace(digest, block).second) step.context.persist(Stored{digest, block});
}

// The branch is whole: what waited for it goes on.
void connect(const Step& step, ProcessId from) {
  Search search = std::move(step.replica.search);
  step.replica.search = {};
  for (auto block = search.branch.rbegin(); block != search.branch.rend(); ++block)
    keep(step, digest_of(*block), *block);
  if (search.certificate) learn(step, from, *search.certificate);
  if (search.proposal) on_proposal(step, leader_of(step.config, search.proposal->block.view), *search.proposal);
}

// A Byzantine replica may answer first with only the start of the branch. A later answer then counts from where that
// one ended.
std::span<const Block> beyond_fetched(const Search& search, std::span<const Block> answer) {
  if (search.branch.empty()) return answer;
  const auto child = std::ranges::find(answer, search.branch.back().parent, &Block::parent);
  return child == answer.end() || child + 1 == answer.end() ? answer : std::span(child + 1, answer.end());
}

}  // namespace

// A Byzantine replica could divert the search for ever with old certificates. So once a view has timed out, only a
// later block takes it over.
bool keeps_search(const Replica& replica, View view) {
  const Search& search = replica.search;
  if (!search.wanted || replica.attempts == 0) return false;
  if (!search.branch.empty()) return view <= search.branch.front().view;
  if (search.certificate && search.certificate->block == *search.wanted) return view < search.certificate->view;
  return search.proposal && view < search.proposal->block.parent_view;
}

bool store(const Step& step, ProcessId from, const Block& block) {
  if (!step.replica.blocks.contains(block.parent)) return look_for(step, from, block.parent, block.parent_view), false;
  keep(step, digest_of(block), block);
  return true;
}

void learn(const Step& step, ProcessId from, const Certificate& certificate) {
  Replica& replica = step.replica;
  if (certificate.view == 0) return;
  if (!replica.blocks.contains(certificate.block)) {
    if (certificate.view <= replica.stable.snapshot.block.view) return;  // forgotten
    const bool waits = !keeps_search(replica, certificate.view);
    look_for(step, from, certificate.block, certificate.view);
    if (waits) replica.search.certificate = certificate;
    return;
  }
  // It may have decided something that the highest one, of another branch, does not tell.
  if (certificate.view <= replica.highest.view) return follow(step, certificate);
  replica.highest = certificate;
  replica.attempts = 0;
  replica.votes.erase(replica.votes.begin(), replica.votes.upper_bound(certificate.view));
  step.context.persist(Certified{certificate});
  follow(step, certificate);
  enter_view(step, certificate.view + 1);
}

void follow(const Step& step, const Certificate& certificate) {
  Replica& replica = step.replica;
  const std::optional<Locked> lock = lock_of(replica.blocks, certificate);
  if (lock && lock->view > replica.locked.view) {
    replica.locked = *lock;
    step.context.persist(*lock);
  }
  const std::optional<Digest> decided = decided_by(step.config, replica.blocks, certificate);
  if (!decided || replica.blocks.at(*decided).view <= replica.blocks.at(replica.committed).view) return;
  replica.decisive = certificate;
  step.context.persist(Decided{certificate});
  decide(step, *decided);
}

void note_position(const Step& step, ProcessId other, View view) {
  Replica& replica = step.replica;
  if (!replica.window) return;
  if (!replica.positions) replica.positions.emplace();
  (*replica.positions)[other] = view;
}

// A proposal may overtake its parent. To answer with blocks that the asker has would then stall a narrow link.
void on_fetch_block(const Step& step, ProcessId from, const FetchBlock& fetch) {
  const auto& blocks = step.replica.blocks;
  const auto& positions = step.replica.positions;
  const View known = positions && positions->contains(from) ? positions->at(from) : 0;
  Blocks found;
  std::size_t bulk = 0;
  for (auto at = blocks.find(fetch.block); at != blocks.end() && at->second.view > 0 && found.blocks.size() < kFetched;
       at = blocks.find(at->second.parent)) {
    found.blocks.push_back(at->second);
    if (at->second.parent_view == known || at->second.view == known) break;
    bulk += consensus::bulk_of(at->second.requests, consensus::limits_of(step.config));
    if (bulk >= step.config.checkpoint_bytes && consensus::limits_bulk(step.config, step.replica.machine)) break;
  }
  if (!found.blocks.empty()) step.context.send(from, std::move(found));
}

// Only what is asked for by its digest is taken, so it does not matter who sent it.
void on_blocks(const Step& step, ProcessId from, const Blocks& message) {
  Search& search = step.replica.search;
  for (const Block& block : beyond_fetched(search, message.blocks)) {
    if (!search.wanted || digest_of(block) != *search.wanted || block.parent_view >= block.view) return;
    search.branch.push_back(block);
    if (step.replica.blocks.contains(block.parent)) return connect(step, from);
    search.wanted = block.parent;
  }
  if (search.wanted) step.context.send(from, FetchBlock{*search.wanted});
}

bool has_work(const Replica& replica) {
  if (!replica.pending.empty()) return true;
  for (Digest at = replica.highest.block; at != replica.committed;) {
    const auto found = replica.blocks.find(at);
    if (found == replica.blocks.end()) return false;  // older than the checkpoint
    const Block& block = found->second;
    if (!block.requests.empty()) return true;
    if (block.view <= replica.stable.snapshot.block.view) return false;
    at = block.parent;
  }
  return false;
}

}  // namespace parley::hotstuff
