// Maps chained HotStuff to models/first_order/hotstuff.pyv. The model's tree holds the blocks that correct replicas
// store.
#include "protocols/consensus/hotstuff/hotstuff.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "models/refinements/refinement.hpp"
#include "protocols/consensus/hotstuff/rules.hpp"

namespace parley::hotstuff {
namespace {

class HotstuffMapping final : public Mapping<Protocol> {
 public:
  HotstuffMapping(const Config& config, const ProcessSet& correct, AbstractRun& run)
      : Mapping(config, correct, run), replicas_(config.n) {
    run.define_quorums("member", config.n, (config.n + config.t) / 2 + 1);
    store(first_digest(), first_block());
    run.set("genesis", {}, kGenesis);
    run.set("certified", {kGenesis});
    for (std::uint32_t id = 0; id < config.n; ++id) {
      run.set("correct", {id}, correct.contains(ProcessId{id}));
      run.set("locked", {id, kGenesis});
    }
  }

  void observe(const ObservedStep& step) override {
    if (step.process.value >= config().n) return;
    self_ = step.process;
    receive(step);
    for (const ObservedEffect& effect : step.effects) {
      if (const auto* stored = persisted<Stored>(effect)) store(stored->digest, stored->block);
      if (const auto* locked = persisted<Locked>(effect)) lock(number_of(locked->block));
      if (const auto* decided = persisted<Decided>(effect)) own().decisive = number_of(decided->certificate.block);
      if (const auto* rooted = persisted<Rooted>(effect)) root(number_of(digest_of(rooted->stable.snapshot.block)));
      if (const auto* voted = emitted<problems::Voted>(effect)) vote(*voted);
      if (const auto* applied = emitted<problems::Applied>(effect)) execute(*applied);
      if (const auto* restored = emitted<problems::Restored>(effect); restored != nullptr && restored->index > height_)
        run().reject("it restores a state that is not committed");
      if (const auto* vote = sent<Vote>(effect))
        run().expect("voted", {self_, number_of(vote->ballot.statement().block)});
    }
  }

 private:
  using Number = std::size_t;  // of a block
  static constexpr Number kGenesis = 0;

  struct Node {
    Digest digest;
    Block block;
    Number parent = kGenesis;
    std::uint64_t height = 0;  // entries of its branch; an empty block is one entry
    bool is_certified = false;
    std::vector<Number> children = {};
  };
  struct Shadow {
    Number lock = kGenesis;
    Number decisive = kGenesis;
    std::map<Digest, ProcessSet> signers = {};  // of the votes that it has seen
  };

  Shadow& own() { return replicas_[self_]; }
  View view_of(Number block) const { return nodes_[block].block.view; }

  Number number_of(const Digest& digest) {
    const auto known = numbers_.find(digest);
    if (known == numbers_.end()) run().reject("it uses a block that no correct replica has stored");
    return known == numbers_.end() ? kGenesis : known->second;
  }

  void store(const Digest& digest, const Block& block) {
    if (numbers_.contains(digest)) return;
    const Number number = nodes_.size();
    Node node{digest, block};
    if (number != kGenesis) {
      node.parent = number_of(block.parent);
      node.height = nodes_[node.parent].height + std::max<std::size_t>(1, block.requests.size());
      nodes_[node.parent].children.push_back(number);
      run().set("parent", {node.parent, number});
      if (view_of(node.parent) + 1 == block.view) run().set("consecutive", {block.view - 1, block.view});
    }
    numbers_[digest] = number;
    nodes_.push_back(std::move(node));
    run().set("view_of", {number}, block.view);
    for (Number ancestor = number; ancestor != kGenesis; ancestor = nodes_[ancestor].parent)
      run().set("extends", {number, ancestor});
    run().set("extends", {number, kGenesis});
  }

  // A Byzantine client's vote must not make lock() prefer a child that has no quorum.
  void count(const Signed<Ballot>& ballot) {
    if (ballot.signer().value < config().n) own().signers[ballot.statement().block].insert(ballot.signer());
  }
  void count(const Certificate& certificate) {
    for (const Signed<Ballot>& ballot : certificate.votes) count(ballot);
  }

  void receive(const ObservedStep& step) {
    if (const auto* vote = received<Vote>(step)) count(vote->ballot);
    if (const auto* proposal = received<Proposal>(step)) count(proposal->justify);
    if (const auto* timeout = received<Timeout>(step)) count(timeout->highest);
    if (const auto* advance = received<Advance>(step)) count(advance->certificate);
    if (const auto* transfer = received<StateTransfer>(step)) count(transfer->highest);
  }

  // Each replica that relies on a certificate must itself have seen a quorum of votes.
  void certify(Number block) {
    if (block == kGenesis) return;
    run().take_once("certify", {block, run().quorum(own().signers[nodes_[block].digest])});
    nodes_[block].is_certified = true;
  }

  void lock(Number block) {
    if (block == own().lock) return;
    const std::vector<Number>& children = nodes_[block].children;
    const auto child =
        std::ranges::max_element(children, {}, [&](Number it) { return own().signers[nodes_[it].digest].size(); });
    if (child == children.end()) return run().reject("it locks a block that has no child");
    certify(*child);
    run().take("lock", {self_, block, *child});
    own().lock = block;
  }

  // A replica that takes a stable checkpoint locks its block, on the certificate that others saw for a child.
  void root(Number block) {
    if (view_of(block) <= view_of(own().lock)) return;
    const std::vector<Number>& children = nodes_[block].children;
    const auto child = std::ranges::find_if(children, [&](Number it) { return nodes_[it].is_certified; });
    if (child == children.end()) return run().reject("its checkpoint is a block without a certified child");
    run().take("lock", {self_, block, *child});
    own().lock = block;
  }

  // The output names a block by the first word of its digest.
  void vote(const problems::Voted& voted) {
    const auto found = numbers_.lower_bound(Digest{{voted.block, 0, 0, 0}});
    if (found == numbers_.end() || found->first.words[0] != voted.block || view_of(found->second) != voted.term)
      return run().reject("it votes for a block that no correct replica has stored");
    const Number parent = nodes_[found->second].parent;
    certify(parent);
    run().take("vote", {self_, parent, found->second, own().lock});
    own().signers[found->first].insert(self_);
  }

  // Executed entries must lie on the branch that the replica's decisive certificate commits.
  void execute(const problems::Applied& applied) {
    const Number last = own().decisive;
    const Number middle = nodes_[last].parent;
    Number block = nodes_[middle].parent;
    certify(last);
    run().take_once("commit", {block, middle, last});
    height_ = std::max(height_, nodes_[block].height);
    if (applied.index == 0 || applied.index > nodes_[block].height)
      return run().reject("it executes a block that no three-chain commits");
    while (nodes_[nodes_[block].parent].height >= applied.index) block = nodes_[block].parent;
    const std::vector<Signed<Request>>& requests = nodes_[block].block.requests;
    const std::uint64_t place = applied.index - nodes_[nodes_[block].parent].height - 1;
    if (requests.empty() ? applied.command.has_value() : applied.command != consensus::command_of(requests[place]))
      run().reject("it executes another request than was committed");
  }

  ProcessId self_ = {};
  PerProcess<Shadow> replicas_;
  std::vector<Node> nodes_;
  std::map<Digest, Number> numbers_;
  std::uint64_t height_ = 0;  // of the highest committed block
};

}  // namespace
}  // namespace parley::hotstuff

const parley::Refinement parley_refinement = parley::refinement_by<parley::hotstuff::HotstuffMapping>("earlier");
