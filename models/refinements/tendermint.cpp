// Maps each height of Tendermint to a run of models/first_order/tendermint.pyv. A block is known by its digest.
#include "protocols/consensus/tendermint/tendermint.hpp"

#include <map>

#include "models/refinements/refinement.hpp"

namespace parley::tendermint {
namespace {

class TendermintMapping final : public Mapping<Protocol> {
 public:
  TendermintMapping(const Config& config, const ProcessSet& correct, AbstractRun& run) : Mapping(config, correct, run) {
    model(1);
  }

  void observe(const ObservedStep& step) override {
    for (const ObservedEffect& effect : step.effects) {
      if (const auto* vote = persisted<Prevote>(effect)) cast(step.process, *vote, "prevote", vote->valid_round);
      if (const auto* vote = persisted<Precommit>(effect)) cast(step.process, *vote, "precommit");
      if (const auto* valid = persisted<ValidBlock>(effect)) certify("see_polka", valid->block, valid->polka);
      if (const auto* commit = persisted<Commit>(effect)) decide(*commit);
      if (const auto* vote = sent<Signed<Prevote>>(effect)) expect("prevoted", *vote);
      if (const auto* vote = sent<Signed<Precommit>>(effect)) expect("precommitted", *vote);
      if (const auto* applied = emitted<problems::Applied>(effect)) execute(*applied);
    }
  }

 private:
  AbstractRun& model(Height height) {
    AbstractRun*& known = heights_[height];
    if (known != nullptr) return *known;
    known = height == 1 ? &run() : &run().add_instance();
    known->define_quorums("member", config().n, 1);  // certify() weighs them
    known->set("no_round", {}, 0);
    for (ProcessId id{0}; id.value < config().n; ++id.value) known->set("correct", {id}, correct().contains(id));
    return *known;
  }

  std::size_t number_of(const Digest& block) { return blocks_.try_emplace(block, blocks_.size()).first->second; }

  template <class Vote, class... More>
  void cast(ProcessId self, const Vote& vote, std::string_view transition, More... more) {
    if (vote.block == kNil) return model(vote.height).take(std::string(transition) + "_nil", {self, vote.round});
    model(vote.height).take(transition, {self, vote.round, number_of(vote.block), more...});
  }

  template <class Vote>
  void expect(std::string_view relation, const Signed<Vote>& vote) {
    const Vote& said = vote.statement();
    if (said.block == kNil)
      return model(said.height).expect(std::string(relation) + "_nil", {vote.signer(), said.round});
    model(said.height).expect(relation, {vote.signer(), said.round, number_of(said.block)});
  }

  template <class Vote>
  void certify(std::string_view transition, const Block& block, const Certificate<Vote>& votes) {
    const Committee committee = config();
    if (3 * committee.weight(votes.signers()) <= 2 * committee.total())
      return run().reject("it relies on votes with at most two thirds of the stake");
    AbstractRun& at = model(votes.statement().height);
    at.take_once(transition, {votes.statement().round, number_of(id_of(block)), at.quorum(votes.signers())});
  }

  void decide(const Commit& commit) {
    certify("decide", commit.block, commit.precommits);
    if (!commit.precommits.empty()) decided_[commit.precommits.statement().height] = commit.block.requests;
  }

  void execute(const problems::Applied& applied) {
    const auto block = decided_.find(applied.term);
    if (block == decided_.end() ||
        (applied.command && std::ranges::count(block->second, *applied.command, consensus::command_of) == 0))
      run().reject("it executes what was not decided at that height");
  }

  std::map<Height, AbstractRun*> heights_;
  std::map<Digest, std::size_t> blocks_;
  std::map<Height, consensus::Batch> decided_;
};

}  // namespace
}  // namespace parley::tendermint

const parley::Refinement parley_refinement = parley::refinement_by<parley::tendermint::TendermintMapping>("earlier");
