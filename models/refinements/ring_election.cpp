// Maps Chang and Roberts' election to models/first_order/ring_election.pyv. A name stands for its process.
#include "protocols/election/ring_election/ring_election.hpp"

#include <map>

#include "models/refinements/refinement.hpp"

namespace parley::ring_election {
namespace {

class RingMapping final : public Mapping<Protocol> {
 public:
  RingMapping(const Config& config, const ProcessSet& correct, AbstractRun& run) : Mapping(config, correct, run) {
    if (config.algorithm != Algorithm::kChangRoberts) run.out_of_scope("the algorithm is not Chang and Roberts'");
    if (correct.size() != config.n) run.out_of_scope("a process is faulty");
    for (std::uint32_t id = 0; id < config.n; ++id) run.sort_key("before", id, id);
  }

  void observe(const ObservedStep& step) override {
    const ProcessId self = step.process;
    const std::uint32_t next = (self.value + 1) % config().n;
    if (step.is_start) {
      const std::uint64_t name = state_of(step).candidate.name;
      if (!owners_.emplace(name, self).second) run().out_of_scope("two processes have the same name");
      run().sort_key("smaller", self, name);
    }
    for (const ObservedEffect& effect : step.effects) {
      const ProcessId to = effect.to.value_or(self);
      if (const auto* probe = sent<Probe>(effect)) {
        const ProcessId candidate = owner_of(probe->token.name);
        candidate == self ? run().take("start", {self, to}) : run().take("forward", {self, candidate, to});
      } else if (const auto* announcement = sent<Announcement>(effect)) {
        run().expect("announcement", {owner_of(announcement->name), to});
      } else if (effect.kind == ObservedEffect::Kind::kSend) {
        run().reject("the model has no such message");
      } else if (const auto* learned = emitted<problems::LeaderLearned>(effect);
                 learned != nullptr && learned->leader) {
        const ProcessId winner = owner_of(*learned->leader);
        learned->leads ? run().take("win", {self, next}) : run().take("learn", {self, winner, next});
        run().expect("leader", {winner});
      }
    }
  }

 private:
  ProcessId owner_of(std::uint64_t name) {
    if (!owners_.contains(name)) run().reject("no process has this name");
    return owners_[name];
  }

  std::map<std::uint64_t, ProcessId> owners_;
};

}  // namespace
}  // namespace parley::ring_election

const parley::Refinement parley_refinement =
    parley::refinement_by<parley::ring_election::RingMapping>("smaller before");
