#include "targets/mappings/events.hpp"

#include "modules/instance.hpp"
#include "net/world/world.hpp"
#include "targets/mappings/protocol_values.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::mappings {
namespace {

constexpr std::uint64_t kEventsVersion = 1;

using WithFaults = faults::Mixed<Erased>;

const Erased::State& own_state(const Erased::State& state) {
  return state;
}
const Erased::State& own_state(const WithFaults::State& state) {
  return state.honest;
}

Value timer_value(const Erased::Timer& timer) {
  return tagged_value_of(reflect::const_ref(timer));
}
Value timer_value(const WithFaults::Timer& timer) {
  const auto* own = std::get_if<faults::FaceTimer<Erased>>(&timer);
  return own != nullptr && own->face == 0 ? timer_value(own->timer) : tagged_value_of(reflect::const_ref(timer));
}

template <Process P>
class EventRecorder {
 public:
  EventRecorder(const typename P::Config& config, const ProcessSet& correct) : world_(config, correct) {}

  Value header(const Experiment& experiment) const {
    Value faulty{Value::Kind::kSet};
    for (ProcessId id; id.value < world_.size(); ++id.value)
      if (!world_.correct().contains(id)) faulty.items.push_back(Value::number(id.value));
    Value event;
    event.add("kind", Value::string("run"));
    event.add("version", Value::number(kEventsVersion));
    event.add("protocol", Value::string(experiment.protocol));
    event.add("n", Value::number(experiment.n));
    event.add("t", Value::number(experiment.t));
    event.add("processes", Value::number(world_.size()));
    event.add("faulty", std::move(faulty));
    event.add("parameters", value_of_json(experiment.document.value("parameters", nlohmann::json::object())));
    return event;
  }

  Value apply(const world::Event<P>& step, std::uint64_t tick) {
    Value event;
    event.add("kind", Value::string(world::name_of(step.kind)));
    event.add("step", Value::number(steps_++));
    event.add("tick", Value::number(tick));
    event.add("process", Value::number(step.process.value));
    if (step.kind == world::EventKind::kDeliver || step.kind == world::EventKind::kInject) {
      const bool was_sent = step.kind == world::EventKind::kDeliver;
      const auto& message = was_sent ? world_.sent(step.key.from)[step.key.sequence].message : *step.message;
      event.add("from", Value::number(step.key.from.value));
      event.add("message", tagged_value_of(reflect::const_ref(message)));
    }
    if (step.kind == world::EventKind::kTimer) event.add("timer", timer_value(*step.timer));
    if (step.cut != 0) event.add("cut", Value::flag(true));
    const std::size_t first_payload = world_.sent(step.process).size();
    Choices choices = Choices::lenient(step.choices);
    const Effects<P>& effects = world_.apply(step, choices);
    event.add("sent", sent_since(step.process, first_payload));
    add_effects(effects, event);
    const world::LocalState<P>& local = world_.local(step.process);
    if (local.up) event.add("state", value_of(reflect::const_ref(own_state(local.state))));
    event.add("durable", value_of(reflect::const_ref(local.durable)));
    return event;
  }

 private:
  Value sent_since(ProcessId from, std::size_t first) const {
    Value sent{Value::Kind::kList};
    for (const auto& payload : std::span(world_.sent(from)).subspan(first)) {
      Value receivers{Value::Kind::kSet};
      for (ProcessId id; id.value < world_.size(); ++id.value)
        if (payload.addresses(from, id, world_.server_count())) receivers.items.push_back(Value::number(id.value));
      Value& one = sent.items.emplace_back();
      one.add("to", std::move(receivers));
      one.add("message", tagged_value_of(reflect::const_ref(payload.message)));
    }
    return sent;
  }

  static void add_effects(const Effects<P>& effects, Value& event) {
    Value outputs{Value::Kind::kList};
    Value records{Value::Kind::kList};
    for (const Effect<P>& effect : effects) {
      if (const auto* emit = std::get_if<Emit<P>>(&effect))
        outputs.items.push_back(tagged_value_of(reflect::const_ref(emit->output)));
      if (const auto* persist = std::get_if<Persist<P>>(&effect))
        records.items.push_back(tagged_value_of(reflect::const_ref(persist->record)));
    }
    event.add("outputs", std::move(outputs));
    event.add("records", std::move(records));
  }

  world::World<P> world_;
  std::uint64_t steps_ = 0;
};

template <Process P>
void record_steps(const Experiment& experiment, const typename P::Config& config, const world::Trace& trace,
                  EventSink sink) {
  EventRecorder<P> recorder(config, world::correct_in(trace, process_count(config)));
  sink(recorder.header(experiment));
  for (const world::TraceStep& step : trace.steps)
    sink(recorder.apply(*world::event_of<P>(step, value_ops_of<P>(config)), step.tick));
}

// What the steps amount to is left aside, so that only a step can diverge.
void require_replay(const Experiment& experiment, world::Trace trace) {
  trace.violation.clear();
  trace.failure.reset();
  trace.loop_from.reset();
  trace.repeats_from.reset();
  trace.owed_from.reset();
  for (const PropertyVerdict& verdict : verbs::find_protocol(experiment).replay(experiment, trace).verdicts)
    if (verdict.property == "replay" ||
        (verdict.property == kHandlersReturn.name && verdict.verdict == Verdict::kViolated))
      throw InputError(experiment.file.string(), "", "expected a run of this code, but " + verdict.note);
}

}  // namespace

void for_each_event(const Experiment& experiment, const world::Trace& trace, EventSink sink) {
  require_replay(experiment, trace);
  const faults::MixedConfig<Erased> config = modules::mixed_config<Erased>(experiment);
  if (world::is_of_protocol_alone(trace)) return record_steps<Erased>(experiment, config.honest, trace, sink);
  record_steps<WithFaults>(experiment, config, trace, sink);
}

void for_each_event(const Experiment& experiment, const ErasedConfig& config, const faults::campaign::RecordedRun& run,
                    EventSink sink) {
  const faults::MixedConfig<Erased> mixed(config, run.setup.plan);
  EventRecorder<WithFaults> recorder(mixed, WithFaults::correct(mixed));
  sink(recorder.header(experiment));
  for (std::size_t at = 0; at < run.log.recording.events.size(); ++at)
    sink(recorder.apply(run.log.recording.events[at], run.log.items[at].time / faults::campaign::kTick));
}

}  // namespace parley::mappings
