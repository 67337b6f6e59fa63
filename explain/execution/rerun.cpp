#include "explain/execution/rerun.hpp"

#include <algorithm>
#include <bit>
#include <memory>

#include "experiment/traces/typed_values.hpp"
#include "explain/tampering.hpp"
#include "modules/instance.hpp"
#include "net/world/replay.hpp"

namespace parley::explain {
namespace {

using Wrapped = faults::Mixed<Erased>;

template <class P>
std::vector<world::TraceSend> sends_among(const Effects<P>& effects, std::uint32_t sequence) {
  std::vector<world::TraceSend> sends;
  for (const Effect<P>& effect : effects) {
    if (const auto* one = std::get_if<Send<P>>(&effect)) {
      sends.push_back({sequence++, std::vector{one->to.value}, to_text(one->message)});
    } else if (const auto* all = std::get_if<Broadcast<P>>(&effect)) {
      sends.push_back({sequence++, std::nullopt, to_text(all->message)});
    } else if (const auto* some = std::get_if<Multicast<P>>(&effect)) {
      std::vector<std::uint32_t> to;
      some->to.for_each([&](ProcessId id) { to.push_back(id.value); });
      sends.push_back({sequence++, std::move(to), to_text(some->message)});
    }
  }
  return sends;
}

template <class P>
void add_values(const Effects<P>& effects, traces::TypedValues& typed) {
  for (const Effect<P>& effect : effects) {
    if (const auto* one = std::get_if<Send<P>>(&effect)) typed.add(reflect::const_ref(one->message));
    if (const auto* all = std::get_if<Broadcast<P>>(&effect)) typed.add(reflect::const_ref(all->message));
    if (const auto* some = std::get_if<Multicast<P>>(&effect)) typed.add(reflect::const_ref(some->message));
    if (const auto* emit = std::get_if<Emit<P>>(&effect)) typed.add(reflect::const_ref(emit->output));
  }
}

// The protocol's own handler, without the strategies around it. Their timers, and a second face's, run none.
std::vector<world::TraceSend> step_honestly(const ErasedConfig& config, world::LocalState<Erased>& local,
                                            const world::Event<Wrapped>& event, Choices& choices,
                                            traces::TypedValues& typed) {
  world::Stepper<Erased> stepper(config);
  const auto sends_of = [&](const Effects<Erased>& effects) {
    add_values<Erased>(effects, typed);
    return sends_among<Erased>(effects, 0);
  };
  if (event.message) return sends_of(stepper.deliver(event.process, local, event.key.from, *event.message, choices));
  if (!event.timer) return sends_of(stepper.start(event.process, local, choices));
  const auto* own = std::get_if<faults::FaceTimer<Erased>>(&*event.timer);
  if (own == nullptr || own->face != 0) return {};
  return sends_of(stepper.fire(event.process, local, own->timer, choices));
}

// Strategies draw from the step's tape too, some before the handler does. The handler's own choices are those that
// lead it to the state that the process really reached.
std::vector<world::TraceSend> honest_sends(const ErasedConfig& config, const world::LocalState<Erased>& before,
                                           const Erased::State& after, const world::Event<Wrapped>& event,
                                           traces::TypedValues& typed) {
  constexpr std::ptrdiff_t kMaxSkipped = 64;
  const std::ptrdiff_t last = std::min(kMaxSkipped, std::ssize(event.choices));
  std::vector<world::TraceSend> first;
  for (std::ptrdiff_t skipped = 0; skipped <= last; ++skipped) {
    world::LocalState<Erased> local = before;
    Choices choices = Choices::lenient({event.choices.begin() + skipped, event.choices.end()});
    std::vector<world::TraceSend> sends = step_honestly(config, local, event, choices, typed);
    if (choices.used() == 0 || equal(local.state, after)) return sends;
    if (skipped == 0) first = std::move(sends);
  }
  return first;
}

template <Process P>
class Rerunner {
 public:
  Rerunner(const typename P::Config& config, const ErasedConfig& honest, PropertySet watched, Rerun& found,
           const ProcessSet& stopped)
      : honest_(honest),
        found_(found),
        world_(config, found.correct, stopped),
        watch_(config, watched),
        tamperings_(honest.n) {
    found.correct = world_.correct();
  }

  void run(const world::Trace& trace) {
    for (; step_ < trace.steps.size(); ++step_, ++progress_) {
      const world::TraceStep& step = trace.steps[step_];
      std::optional<world::Event<P>> event = world::event_of<P>(step, value_ops_of<Erased>(honest_));
      if (!event || std::max(step.process, step.from) >= world_.size()) return;
      if (world_.refusal(*event) != world::Refusal::kNone) return;
      apply(*event);
    }
    for (std::uint32_t id = 0; id < world_.size(); ++id) {
      found_.timers.emplace_back();
      for (const auto& timer : world_.armed(ProcessId{id})) found_.timers.back().push_back(world::text_of<P>(timer));
    }
    found_.tamperings = tamperings_.take();
    found_.is_complete = true;
  }

  const std::uint32_t& progress() const { return progress_; }

 private:
  static constexpr bool kWraps = std::is_same_v<P, Wrapped>;

  void apply(world::Event<P>& event) {
    const ProcessId self = event.process;
    std::optional<world::LocalState<Erased>> before;
    if constexpr (kWraps) {
      const world::LocalState<P>& local = world_.local(self);
      const auto& faulty = world_.config().plan.byzantine;
      if (event.kind != world::EventKind::kCrash && std::ranges::count(faulty, self, &faults::ByzantineFault::process))
        before = {local.state.honest, local.durable, local.up};
    }
    const auto sequence = static_cast<std::uint32_t>(world_.sent(self).size());
    Choices choices = Choices::lenient(event.choices);
    const Effects<P>& effects = watch_.apply(world_, event, choices);
    note_values(event, effects);
    for (const Effect<P>& effect : effects)
      if (const auto* emit = std::get_if<Emit<P>>(&effect); emit != nullptr)
        (found_.correct.contains(self) ? found_.outputs : found_.faulty_outputs).push_back({step_, self, emit->output});
    if (!found_.invariant && !watch_.broken().empty())
      note_invariant(self, static_cast<std::size_t>(std::countr_zero(watch_.broken().bits)));
    if constexpr (kWraps) {
      // The honest step needs a copy of the state, which a node of --bin does not have.
      if (before && found_.facts->name != "foreign")
        compare_with_honest(*before, event, sends_among<P>(effects, sequence));
    }
  }

  void note_values(const world::Event<P>& event, const Effects<P>& effects) {
    traces::TypedValues& typed = *found_.typed;
    add_values<P>(effects, typed);
    if (event.message) typed.add(reflect::const_ref(*event.message));
    if (event.timer) typed.add(reflect::const_ref(*event.timer));
    typed.add(reflect::const_ref(world_.local(event.process).state));
  }

  void compare_with_honest(const world::LocalState<Erased>& before, world::Event<Wrapped>& event,
                           const std::vector<world::TraceSend>& sent) {
    if (event.kind == world::EventKind::kDeliver)
      event.message = world_.sent(event.key.from)[event.key.sequence].message;
    std::vector<world::TraceSend> honest;
    const Erased::State& after = world_.local(event.process).state.honest;
    // A strategy may have kept from the handler what it cannot take. Then there is nothing to compare with.
    if (!contain([&] { honest = honest_sends(honest_, before, after, event, *found_.typed); }, progress_))
      tamperings_.compare(step_, event.process.value, honest, sent);
  }

  const void* inspected(ProcessId id) const {
    const world::LocalState<P>& local = world_.local(id);
    if (!local.up || !found_.correct.contains(id)) return nullptr;
    if constexpr (kWraps) {
      const Erased::State* state = P::inspected_state(world_.config(), local.state);
      return state == nullptr ? nullptr : state->data();
    } else {
      return local.state.data();
    }
  }

  void note_signatures(ProcessId self, const world::SignatureRules& rules, BrokenInvariant& broken) const {
    std::map<std::uint64_t, std::pair<std::size_t, world::SentSignature>> earliest;
    for (const auto& payload : world_.sent(self))
      rules.for_each(self, reflect::const_ref(payload.message), [&](const world::SentSignature& sent) {
        const auto& [step, first] = earliest.try_emplace(sent.slot, payload.step - 1, sent).first->second;
        if (first.content != sent.content)
          broken.signatures = {{step, reflect::text_of(first.value)}, {step_, reflect::text_of(sent.value)}};
      });
  }

  void note_invariant(ProcessId self, std::size_t property) {
    const std::span<const Invariant> invariants = honest_.table().invariants;
    const std::size_t first = found_.facts->first_invariant;
    const Invariant& invariant = invariants[property - first];
    BrokenInvariant& broken = found_.invariant.emplace(BrokenInvariant{.step = step_, .property = property});
    found_.typed->add(reflect::const_ref(world_.local(self).durable));
    if (!invariant.types.durable.empty()) broken.durable = to_text(world_.local(self).durable);
    if (invariant.scope == InvariantScope::kSignature)
      note_signatures(self, {invariants, first, PropertySet::of(property)}, broken);
    if (invariant.scope != InvariantScope::kPair && invariant.scope != InvariantScope::kAll) return;
    std::vector<const void*> states(world_.size());
    for (std::uint32_t id = 0; id < world_.size(); ++id) states[id] = inspected(ProcessId{id});
    const world::Inspection inspection{honest_.value.get(), self, nullptr, nullptr, states};
    for (std::uint32_t id = world_.size(); id-- > 0; ++progress_) {
      if (id == self.value || states[id] == nullptr) continue;
      const void* state = std::exchange(states[id], nullptr);
      if (!world::failing_invariants(invariants, first, PropertySet::of(property), inspection).empty()) continue;
      states[id] = state;
      broken.peers.insert(broken.peers.begin(), id);
    }
  }

  const ErasedConfig& honest_;
  Rerun& found_;
  world::World<P> world_;
  world::InvariantWatch<P> watch_;
  TamperingLog tamperings_;
  std::size_t step_ = 0;
  std::uint32_t progress_ = 0;
};

template <Process P>
void rerun_in(const typename P::Config& config, const ErasedConfig& honest, const world::Trace& trace,
              PropertySet watched, Rerun& found) {
  found.new_monitor = [config, stopped = trace.stopped](const ProcessSet& correct) {
    return P::problem(config, world::without(correct, stopped));
  };
  auto rerunner = std::make_unique<Rerunner<P>>(config, honest, watched, found, trace.stopped);
  if (const auto failure = contain([&] { rerunner->run(trace); }, rerunner->progress())) discard(rerunner, *failure);
}

}  // namespace

std::string Emitted::text() const {
  return to_text(output);
}

Rerun rerun_trace(const Experiment& experiment, const world::Trace& trace, const std::string& property) {
  const Wrapped::Config config = modules::mixed_config<Erased>(experiment);
  Rerun found;
  found.typed = std::make_shared<traces::TypedValues>();
  found.facts = &config.table().facts;
  found.property = world::find_property(found.facts->properties, property);
  found.servers = config.n;
  found.correct = world::correct_in(trace, process_count(config));
  PropertySet watched;
  if (found.property)
    watched = found.facts->invariants().contains(*found.property)
                  ? PropertySet::of(*found.property)
                  : modules::wanted_of(experiment, found.facts->properties);
  if (world::is_of_protocol_alone(trace)) {
    rerun_in<Erased>(config.honest, config.honest, trace, watched, found);
  } else {
    rerun_in<Wrapped>(config, config.honest, trace, watched, found);
  }
  return found;
}

}  // namespace parley::explain
