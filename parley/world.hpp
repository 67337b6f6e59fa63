// A protocol's processes and network as a value that lists its possible steps and makes one (docs/stateful.md).
#pragma once

#include "parley/protocol.hpp"
#include "support/error.hpp"
#include "verbs/test/stepped_world.hpp"

namespace parley {

template <Process P>
class World : public SteppedWorld {
 public:
  using Step = WorldStep;

  explicit World(const std::string& experiment, const ProcessSet& byzantine = {})
      : SteppedWorld(modules::describe_module<P>("user"), experiment, byzantine) {}

  // The references are valid until this world makes a step. A process that is down has the default state.
  const typename P::State& state(ProcessId process) const {
    return erased_state(process).template as<typename P::State>();
  }
  const DurableType<P>& durable(ProcessId process) const {
    return erased_durable(process).template as<DurableType<P>>();
  }

  // All so far, in order, with who made each.
  std::vector<std::pair<ProcessId, typename P::Output>> outputs() const {
    std::vector<std::pair<ProcessId, typename P::Output>> all;
    for (const auto& [who, output] : erased_outputs()) all.emplace_back(who, output.template as<typename P::Output>());
    return all;
  }

  // Null if the step has none.
  static const typename P::Message* message_of(const Step& step) {
    return step.value && step.kind != Step::Kind::kFire ? &step.value->as<typename P::Message>() : nullptr;
  }
  static const TimerType<P>* timer_of(const Step& step) {
    return step.kind == Step::Kind::kFire ? &step.value->as<TimerType<P>>() : nullptr;
  }
};

}  // namespace parley
