#include "explain/code/script.hpp"

#include "experiment/traces/causality.hpp"
#include "modules/instance.hpp"

namespace parley::explain {
namespace {

std::optional<ScriptEvent> wrapped_event(const world::TraceStep& step, const reflect::ValueOps* values) {
  const std::optional<world::Event<Erased>> own = world::event_of<Erased>(step, values);
  if (!own) return std::nullopt;
  ScriptEvent event{own->kind, own->process, own->key, own->message, {}, own->choices, own->cut};
  if (own->timer) event.timer = Scripted::timer_of(*own->timer);
  return event;
}

}  // namespace

void Script::use_handlers_of(const ProtocolTable& table) {
  config.honest.protocol = &table;
  if (config.second) config.second->protocol = &table;
}

Script script_of(const Experiment& experiment, const world::Trace& trace) {
  Script script{modules::mixed_config<Erased>(experiment)};
  const bool is_alone = world::is_of_protocol_alone(trace);
  if (is_alone) script.config.set_plan({});
  const std::uint32_t processes = process_count(script.config);
  script.correct = world::correct_in(trace, processes);
  trace.stopped.for_each([&](ProcessId id) { script.config.plan.crashes.push_back({id, {}, std::nullopt}); });
  if (!script.config.table().facts.is_uniform) script.correct = world::without(script.correct, trace.stopped);
  const reflect::ValueOps* values = value_ops_of<Erased>(script.config.honest);
  for (std::size_t at = 0; at < traces::step_count(trace); ++at) {
    const world::TraceStep& step = traces::step_at(trace, at);
    std::optional<ScriptEvent> event = is_alone ? wrapped_event(step, values) : world::event_of<Scripted>(step, values);
    if (!event || std::max(step.process, step.from) >= processes) break;
    script.events.push_back(*std::move(event));
  }
  return script;
}

}  // namespace parley::explain
