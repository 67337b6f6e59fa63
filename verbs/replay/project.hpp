// A trace as projections onto the protocol's model: shows the states after its steps, recorded or found by carrying it
// out again, to the model map. States of long runs grow, so no more than one of them is whole at a time.
#pragma once

#include <atomic>
#include <fmt/format.h>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "models/maps/projection.hpp"
#include "models/maps/state_view.hpp"
#include "modules/instance.hpp"
#include "net/world/complete.hpp"
#include "net/world/trace.hpp"
#include "net/world/world.hpp"
#include "protocols/core/equal.hpp"

// Forwards to the map of the protocol's module. REQUIRES: it has one.
template <>
struct parley::ModelMap<parley::Erased> {
  static constexpr std::span<const std::string_view> kModels{};

  static std::vector<Projection> projections(const ErasedConfig& config, const ProcessSet& correct,
                                             const std::vector<StateView<Erased>>& steps) {
    return parley::modules::loaded_module(config.table().facts.name).projections(config, correct, steps);
  }
  static Erased::State seen(const Erased::State& state) {
    const auto own = parley::modules::loaded_module(state.table().facts.name).seen;
    return own == nullptr ? state : own(state);
  }
};

namespace parley::verbs {

// The state of P in the canonical bytes of one, or of one with its faults. Nothing when they are neither.
template <Process P>
std::optional<typename P::State> honest_state(const Bytes& bytes, bool alone,
                                              const reflect::ValueOps* erased = nullptr) {
  if (alone) return decode<typename P::State>(bytes, {}, erased).value;
  auto mixed = decode<typename faults::Mixed<P>::State>(bytes, {}, erased).value;
  if (!mixed) return std::nullopt;
  return std::move(mixed->honest);
}

template <Process P>
typename P::State recorded_state(const world::Trace& trace, std::size_t index, const std::string& file,
                                 const reflect::ValueOps* erased = nullptr) {
  std::optional<typename P::State> state;
  if (const std::optional<Bytes> bytes = world::from_hex(trace.steps[index].state))
    state = honest_state<P>(*bytes, world::is_of_protocol_alone(trace), erased);
  if (!state)
    throw InputError(file, fmt::format("line {}, /state", index + 2), "expected a state of " + trace.protocol);
  return std::move(*state);
}

// The states that terse steps leave out: the trace is carried out again, and one step's are there at a time.
template <Process P>
class CarriedOut {
 public:
  CarriedOut(const faults::MixedConfig<P>& config, const world::Trace& trace)
      : world_(config, world::correct_in(trace, process_count(config))) {}

  // That of the process after its step. REQUIRES: called for each step, in order.
  const typename P::State& next(const world::Trace& trace, std::size_t index, const std::string& file) {
    const world::TraceStep& step = trace.steps[index];
    const auto event = world::event_of<faults::Mixed<P>>(step, value_ops_of<P>(world_.config().honest));
    if (!event || world_.refusal(*event) != world::Refusal::kNone)
      throw InputError(file, fmt::format("line {}", index + 2),
                       "expected a step that can happen here; parley replay says why it cannot");
    Choices choices = Choices::lenient(step.choices);
    (void)world_.apply(*event, choices);
    return world_.local(event->process).state.honest;
  }

 private:
  world::World<faults::Mixed<P>> world_;
};

// What a model map is shown of a run: the steps of correct processes after which it sees anything new.
template <Process P>
class Views {
 public:
  void add(std::size_t index, const world::TraceStep& step, const typename P::State& state) {
    StateView<P> view{index, step.process, step.kind != world::EventKind::kCrash, {}};
    view.state = view.up ? seen(state) : state;
    if (!view.up) reset_value(view.state);
    const auto [last, is_first] = last_.try_emplace(step.process, views_.size());
    if (!is_first) {
      const StateView<P>& before = views_[last->second];
      if (before.up == view.up && equal(before.state, view.state)) return;
      last->second = views_.size();
    }
    views_.push_back(std::move(view));
  }

  const std::vector<StateView<P>>& all() const { return views_; }

 private:
  static typename P::State seen(const typename P::State& state) {
    if constexpr (requires { ModelMap<P>::seen(state); }) {
      return ModelMap<P>::seen(state);
    } else {
      return state;
    }
  }

  std::vector<StateView<P>> views_;
  std::map<std::uint32_t, std::size_t> last_;  // by process
};

// Nothing when `stop` is set.
template <Process P>
requires modules::HasModelMap<P> std::vector<Projection> project(const Experiment& experiment,
                                                                 const world::Trace& trace,
                                                                 const std::atomic<bool>& stop) {
  const typename P::Config config = modules::honest_config<P>(experiment);
  const faults::MixedConfig<P> mixed = modules::mixed_config<P>(experiment);
  const ProcessSet correct = world::correct_in(trace, process_count(config));
  const std::string file = experiment.file.string();
  std::optional<CarriedOut<P>> carried_out;
  if (world::is_terse(trace)) carried_out.emplace(mixed, trace);
  Views<P> views;
  for (std::size_t index = 0; index < trace.steps.size(); ++index) {
    if (stop.load()) return {};
    const world::TraceStep& step = trace.steps[index];
    const typename P::State* const state = carried_out ? &carried_out->next(trace, index, file) : nullptr;
    if (!correct.contains(ProcessId{step.process})) continue;
    if (state != nullptr) {
      views.add(index, step, *state);
    } else {
      const bool up = step.kind != world::EventKind::kCrash;
      views.add(index, step,
                up ? recorded_state<P>(trace, index, file, value_ops_of<P>(config))
                   : default_value<typename P::State>(config));
    }
  }
  return ModelMap<P>::projections(config, correct, views.all());
}

}  // namespace parley::verbs
