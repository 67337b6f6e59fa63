// Maps Bracha's broadcast to models/first_order/bracha.pyv.
#include "protocols/broadcast/bracha/bracha.hpp"

#include "models/refinements/refinement.hpp"

namespace parley::bracha {
namespace {

class BrachaMapping final : public Mapping<Protocol> {
 public:
  BrachaMapping(const Config& config, const ProcessSet& correct, AbstractRun& run) : Mapping(config, correct, run) {
    run.define_quorums("member", config.n, 1);  // group() counts them
    run.set("sender", {}, config.sender);
    run.set("input", {}, config.value);
    for (ProcessId id{0}; id.value < config.n; ++id.value) run.set("correct", {id}, correct.contains(id));
  }

  void observe(const ObservedStep& step) override {
    for (const ObservedEffect& effect : step.effects) {
      if (const auto* echo = sent<Echo>(effect)) run().take("echo", {step.process, echo->value});
      if (const auto* ready = sent<Ready>(effect)) become_ready(step, ready->value);
      if (const auto* output = emitted<problems::BroadcastDelivered>(effect))
        run().take("deliver", {step.process, output->value, group(senders(state_of(step).readies, output->value))});
    }
  }

 private:
  static ProcessSet senders(const Tallies& tallies, Value value) {
    for (const Tally& tally : tallies)
      if (tally.value == value) return tally.from;
    return {};
  }

  void become_ready(const ObservedStep& step, Value value) {
    if (received<Ready>(step) == nullptr)
      return run().take("ready", {step.process, value, group(senders(state_of(step).echoes, value))});
    ProcessSet others = senders(state_of(step).readies, value);
    others.erase(step.process);
    run().take("amplify", {step.process, value, group(others)});
  }

  // The sizes are those of the proof, whatever the code's parameters.
  Element group(const ProcessSet& members) {
    const Element element = run().quorum(members);
    run().set("echo_quorum", {element}, 2 * members.size() > config().n + config().t);
    run().set("support", {element}, members.size() > config().t);
    run().set("delivery_quorum", {element}, members.size() > 2 * config().t);
    return element;
  }
};

}  // namespace
}  // namespace parley::bracha

const parley::Refinement parley_refinement = parley::refinement_by<parley::bracha::BrachaMapping>();
