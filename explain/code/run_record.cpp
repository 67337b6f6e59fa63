#include "explain/code/run_record.hpp"

#include "experiment/traces/causality.hpp"
#include "explain/tampering.hpp"
#include "support/contain.hpp"

namespace parley::explain {
namespace {

void read_messages(const world::TraceStep& traced, const Explanation& explanation, RecordedStep& step) {
  const Tampering* tampering = step.sent_at ? tampering_behind(explanation.tamperings, traced, *step.sent_at) : nullptr;
  step.is_lie = step.kind == world::EventKind::kInject || (tampering != nullptr && !tampering->is_late);
  step.event = traces::kind_of(traced.text);
  for (const world::TraceSend& send : traced.sends) step.sends.emplace(traces::kind_of(send.text));
  for (const std::string& output : traced.outputs) step.outputs.emplace(traces::kind_of(output));
}

void record_changes(const Script& script, RunRecord& record) {
  auto run = std::make_unique<ScriptWorld>(script.config, script.correct);
  std::map<ProcessId, FieldHashes> latest;
  std::uint32_t at = 0;
  const auto work = [&] {
    for (; at < record.steps.size(); ++at) {
      Choices choices = Choices::lenient(script.events[at].choices);
      run->apply(script.events[at], choices);
      RecordedStep& step = record.steps[at];
      if (!step.is_handler) continue;
      const world::LocalState<Scripted>& local = run->local(step.process);
      for (const std::string_view name : local.durable.ref().type->names) record.durable_names.emplace(name);
      const FieldHashes now = record.fields.hash(local.state.honest.ref());
      step.changed = differing_fields(std::exchange(latest[step.process], now), now);
      if (step.changed.empty() || !script.config.table().facts.has_durable) continue;
      const auto restarted = initial_state<Erased>(script.config.honest, step.process, local.durable);
      for (const FieldId field : differing_fields(record.fields.hash(restarted.ref()), now))
        if (step.changed.contains(field)) step.unsaved.insert(field);
    }
  };
  // The protocol may fail to restart at a point where the run did not.
  if (const std::optional<Failure> failure = contain(work, at, kHangSeconds / 8)) discard(run, *failure);
}

}  // namespace

std::optional<std::size_t> RunRecord::last_change(std::size_t step, FieldId field) const {
  for (std::size_t at = step; at-- > 0;)
    if (steps[at].process == steps[step].process && steps[at].changed.contains(field)) return at;
  return std::nullopt;
}

RunRecord record_run(const Script& script, const world::Trace& trace, const Explanation& explanation) {
  RunRecord record;
  const traces::Causality causality(trace);
  for (const ScriptEvent& event : script.events) {
    const std::size_t at = record.steps.size();
    const bool is_handler = script.correct.contains(event.process) && event.kind != world::EventKind::kCrash;
    record.steps.push_back({event.process, event.kind, is_handler, causality.sent_at(at)});
    if (is_handler) read_messages(traces::step_at(trace, at), explanation, record.steps.back());
  }
  record_changes(script, record);
  return record;
}

}  // namespace parley::explain
