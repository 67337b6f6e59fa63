// Maps Multi-Paxos to models/first_order/multi_paxos.pyv.
#include "protocols/consensus/multi_paxos/multi_paxos.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "models/refinements/refinement.hpp"

namespace parley::multi_paxos {
namespace {

class MultiPaxosMapping final : public Mapping<Protocol> {
 public:
  MultiPaxosMapping(const Config& config, const ProcessSet& correct, AbstractRun& run) : Mapping(config, correct, run) {
    run.define_quorums("member", config.n, config.n / 2 + 1);
    for (std::uint32_t id = 0; id < config.n; ++id)
      if (!correct.contains(ProcessId{id})) run.out_of_scope("a server lies or loses its disk");
  }

  void observe(const ObservedStep& step) override {
    if (step.process.value >= config().n) return;
    self_ = step.process;
    const Server& server = std::get<Server>(state_of(step).part);
    receive(step);
    for (const ObservedEffect& effect : step.effects) {
      if (const auto* promised = persisted<Promised>(effect)) promise(promised->ballot);
      if (const auto* voted = persisted<Voted>(effect)) vote(*voted);
      if (effect.kind == ObservedEffect::Kind::kSend) send(effect);
      if (emitted<problems::LeaderElected>(effect) != nullptr) lead(server.promised);
      if (const auto* applied = emitted<problems::Applied>(effect)) execute(*applied, server);
      if (const auto* restored = emitted<problems::Restored>(effect))
        for (Slot slot = 1; slot <= std::min<Slot>(restored->index, server.votes.size()); ++slot)
          run().expect("chosen", {deciding_[slot], slot, number_of(server.votes[slot - 1].command)});
    }
  }

 private:
  // What the owner of a ballot has received, with its own promise and votes.
  struct Replies {
    ProcessSet promises;
    Element quorum = 0;
    std::map<Slot, ProcessSet> votes;
    std::map<Slot, std::size_t> proposals;
  };

  std::uint64_t number_of(const Ballot& ballot) const { return ballot.round * config().n + ballot.proposer.value; }

  std::size_t number_of(const Command& command) {
    if (!command) return 0;
    auto& variants = commands_[{command->client, command->request}];
    for (const auto& [known, number] : variants)
      if (known == *command) return number;
    return variants.emplace_back(*command, ++command_count_).second;
  }

  void receive(const ObservedStep& step) {
    if (const auto* promise = received<Promise>(step); promise != nullptr && promise->ballot.proposer == self_)
      ballots_[number_of(promise->ballot)].promises.insert(step.from);
    if (const auto* accepted = received<Accepted>(step); accepted != nullptr && accepted->ballot.proposer == self_)
      for (Slot slot = accepted->after + 1; slot <= accepted->last; ++slot)
        ballots_[number_of(accepted->ballot)].votes[slot].insert(step.from);
  }

  void promise(const Ballot& ballot) {
    run().take("promise", {self_, number_of(ballot)});
    if (ballot.proposer == self_) ballots_[number_of(ballot)].promises.insert(self_);
  }

  void lead(const Ballot& ballot) {
    Replies& replies = ballots_[number_of(ballot)];
    replies.quorum = run().quorum(replies.promises);
    run().take("lead", {number_of(ballot), replies.quorum});
  }

  // A leader that resends chosen commands proposes them in the model, where its quorum's votes must justify them.
  void propose(const Ballot& ballot, Slot after, const Commands& commands) {
    Replies& replies = ballots_[number_of(ballot)];
    for (const Command& command : commands) {
      replies.proposals[++after] = number_of(command);
      run().take_once("propose", {number_of(ballot), replies.quorum, after, number_of(command)});
    }
  }

  void vote(const Voted& voted) {
    const bool leads = voted.ballot.proposer == self_;
    if (leads) propose(voted.ballot, voted.after, voted.commands);
    Slot slot = voted.after;
    for (const Command& command : voted.commands) {
      run().take("vote", {self_, number_of(voted.ballot), ++slot, number_of(command)});
      if (leads) ballots_[number_of(voted.ballot)].votes[slot].insert(self_);
    }
  }

  void send(const ObservedEffect& effect) {
    if (const auto* promise = sent<Promise>(effect)) run().expect("promised", {self_, number_of(promise->ballot)});
    if (const auto* proposal = sent<Propose>(effect)) propose(proposal->ballot, proposal->after, proposal->commands);
    const auto* accepted = sent<Accepted>(effect);
    if (accepted == nullptr) return;
    const std::uint64_t ballot = number_of(accepted->ballot);
    for (Slot slot = accepted->after + 1; slot <= accepted->last; ++slot)
      run().expect("voted", {self_, ballot, slot, ballots_[ballot].proposals[slot]});
  }

  void execute(const problems::Applied& applied, const Server& server) {
    const std::size_t command = number_of(applied.command);
    if (server.role != Role::kLeader) return run().expect("chosen", {deciding_[applied.index], applied.index, command});
    const std::uint64_t ballot = number_of(server.promised);
    run().take("choose", {ballot, run().quorum(ballots_[ballot].votes[applied.index]), applied.index, command});
    deciding_[applied.index] = ballot;
  }

  ProcessId self_ = {};
  std::map<std::uint64_t, Replies> ballots_;
  std::map<Slot, std::uint64_t> deciding_;  // a ballot that chose the slot
  std::map<std::pair<ProcessId, std::uint32_t>, std::vector<std::pair<problems::ClientCommand, std::size_t>>> commands_;
  std::size_t command_count_ = 0;
};

}  // namespace
}  // namespace parley::multi_paxos

const parley::Refinement parley_refinement = parley::refinement_by<parley::multi_paxos::MultiPaxosMapping>("earlier");
