// Maps the protocol in examples/starter to starter.pyv. Copy both files into the protocol's folder.
#include "models/refinements/refinement.hpp"

#include "starter.hpp"

namespace parley::starter {

class EchoMapping final : public Mapping<Protocol> {
 public:
  EchoMapping(const Config& config, const ProcessSet& correct, AbstractRun& run) : Mapping(config, correct, run) {
    // The size comes from the proof's assumption, not from the code under test.
    run.define_quorums("member", config.n, (config.n + config.t) / 2 + 1);
    correct.for_each([&](ProcessId process) { run.set("correct", {process}); });
  }

  void observe(const ObservedStep& step) override {
    for (const ObservedEffect& effect : step.effects) {
      if (const auto* echo = sent<Echo>(effect)) run().take("echo", {step.process, echo->value});
      if (const auto* output = emitted<Delivered>(effect))
        run().take("deliver", {step.process, output->value, run().quorum(echoers(state_of(step), output->value))});
    }
  }

 private:
  static ProcessSet echoers(const State& state, Value value) {
    ProcessSet found;
    for (std::uint32_t id = 0; id < state.echoes.size(); ++id)
      if (state.echoes[ProcessId{id}] == value) found.insert(ProcessId{id});
    return found;
  }
};

}  // namespace parley::starter

const parley::Refinement parley_refinement = parley::refinement_by<parley::starter::EchoMapping>();
