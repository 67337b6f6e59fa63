// Maps PBFT to models/first_order/pbft.pyv. A batch of requests is known by its digest.
#include "protocols/consensus/pbft/pbft.hpp"

#include <map>
#include <utility>
#include <vector>

#include "models/refinements/refinement.hpp"

namespace parley::pbft {
namespace {

class PbftMapping final : public Mapping<Protocol> {
 public:
  PbftMapping(const Config& config, const ProcessSet& correct, AbstractRun& run)
      : Mapping(config, correct, run), replicas_(config.n) {
    run.define_quorums("member", config.n, (config.n + config.t) / 2 + 1);
    run.set("first", {}, 0);
    for (std::uint32_t id = 0; id < config.n; ++id) {
      run.set("correct", {id}, correct.contains(ProcessId{id}));
      replicas_[ProcessId{id}].reporters = run.quorum(ProcessSet::first(config.n));
    }
  }

  void observe(const ObservedStep& step) override {
    if (step.process.value >= config().n) return;
    self_ = step.process;
    if (const auto* commit = received<Commit>(step))
      own().commits[commit->sequence][{commit->view, batch_of(commit->digest)}].insert(step.from);
    for (const ObservedEffect& effect : step.effects) {
      if (const auto* left = persisted<Left>(effect)) run().take("change_view", {self_, left->view});
      if (const auto* opened = persisted<Opened>(effect)) open(opened->opening);
      if (const auto* accepted = persisted<Accepted>(effect)) accept(accepted->proposal);
      if (const auto* prepared = persisted<Prepared>(effect)) prepare(prepared->certificate);
      if (effect.kind == ObservedEffect::Kind::kSend) send(effect);
      if (const auto* applied = emitted<problems::Applied>(effect)) execute(*applied);
      if (const auto* restored = emitted<problems::Restored>(effect); restored != nullptr && restored->index > 0)
        if (!decisions_.contains(sequence_of(restored->index))) run().reject("it restores a state that is not decided");
    }
  }

 private:
  using Batch = std::size_t;
  using Choice = std::pair<View, Batch>;

  struct Shadow {
    Element reporters = 0;                                     // of the view that it opened last
    std::map<Sequence, std::map<Choice, ProcessSet>> commits;  // received, and its own
  };

  Shadow& own() { return replicas_[self_]; }
  Batch batch_of(const Digest& digest) { return batches_.try_emplace(digest, batches_.size()).first->second; }
  Sequence sequence_of(std::uint64_t index) const { return (index - 1) / config().batch_requests + 1; }

  void note(const PrePrepare& proposal) {
    const Batch batch = batch_of(proposal.ordering.statement().digest);
    if (contents_.try_emplace(batch, proposal.requests).first->second != proposal.requests)
      run().reject("two different batches have the same digest");
  }

  void accept(const Ordering& ordering) {
    run().take_once("accept", {self_, ordering.view, ordering.sequence, batch_of(ordering.digest), own().reporters});
  }

  void accept(const PrePrepare& proposal) {
    note(proposal);
    accept(proposal.ordering.statement());
  }

  void certify(const Certificate& certificate) {
    const Ordering& ordering = certificate.proposal.ordering.statement();
    ProcessSet signers{certificate.proposal.ordering.signer()};
    for (const Signed<Acceptance>& acceptance : certificate.acceptances)
      if (acceptance.statement() == Acceptance{ordering.view, ordering.sequence, ordering.digest})
        signers.insert(acceptance.signer());
    run().take_once("certify", {ordering.view, ordering.sequence, batch_of(ordering.digest), run().quorum(signers)});
  }

  // A replica is bound by its certificate once that is durable, even if its COMMIT never leaves.
  void prepare(const Certificate& certificate) {
    const Ordering& ordering = certificate.proposal.ordering.statement();
    const Batch batch = batch_of(ordering.digest);
    certify(certificate);
    run().take("send_commit", {self_, ordering.view, ordering.sequence, batch});
    own().commits[ordering.sequence][{ordering.view, batch}].insert(self_);
  }

  // The primary's NEW-VIEW holds its PRE-PREPAREs.
  void open(const Signed<ViewOpening>& opening) {
    const View view = opening.statement().view;
    ProcessSet reporters;
    for (const Signed<ViewReport>& report : opening.statement().reports) {
      if (report.statement().view == view) reporters.insert(report.signer());
      if (correct().contains(report.signer())) continue;
      for (const Certificate& certificate : report.statement().prepared) certify(certificate);
    }
    own().reporters = run().quorum(reporters);
    run().take("open_view", {self_, view, own().reporters});
    if (opening.signer() != self_) return;
    for (const Signed<Ordering>& ordering : opening.statement().orderings) accept(ordering.statement());
  }

  template <class Statement>
  void expect(std::string_view relation, const Statement& said) {
    run().expect(relation, {self_, said.view, said.sequence, batch_of(said.digest)});
  }

  // Replicas also pass on what others signed.
  void send(const ObservedEffect& effect) {
    if (const auto* proposal = sent<PrePrepare>(effect); proposal != nullptr && proposal->ordering.signer() == self_)
      expect("prepare", proposal->ordering.statement());
    if (const auto* vote = sent<Prepare>(effect); vote != nullptr && vote->acceptance.signer() == self_)
      expect("prepare", vote->acceptance.statement());
    if (const auto* commit = sent<Commit>(effect)) expect("commit", *commit);
    if (const auto* change = sent<ViewChange>(effect); change != nullptr && change->report.signer() == self_)
      run().expect("view_change", {self_, change->report.statement().view});
  }

  // A replica without a quorum of commits may still learn an earlier decision from its peers.
  void decide(Sequence sequence) {
    std::pair<Choice, ProcessSet> best;
    for (const auto& tally : own().commits[sequence])
      if (tally.second.size() > best.second.size()) best = tally;
    if (2 * best.second.size() <= config().n + config().t && decisions_.contains(sequence)) return;
    run().take_once("decide", {best.first.first, sequence, best.first.second, run().quorum(best.second)});
    decisions_[sequence] = best.first.second;
  }

  void execute(const problems::Applied& applied) {
    const Sequence sequence = sequence_of(applied.index);
    const std::uint64_t place = (applied.index - 1) % config().batch_requests;
    if (place == 0) decide(sequence);
    const Requests& requests = contents_[decisions_[sequence]];
    const bool is_as_decided =
        place < requests.size() ? applied.command == consensus::command_of(requests[place]) : !applied.command;
    if (!is_as_decided) run().reject("it executes another request than was decided");
  }

  ProcessId self_ = {};
  PerProcess<Shadow> replicas_;
  std::map<Digest, Batch> batches_;
  std::map<Batch, Requests> contents_;
  std::map<Sequence, Batch> decisions_;
};

}  // namespace
}  // namespace parley::pbft

const parley::Refinement parley_refinement = parley::refinement_by<parley::pbft::PbftMapping>("earlier");
