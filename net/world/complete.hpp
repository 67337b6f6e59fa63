// What terse traces leave out (trace.hpp), found by carrying them out again.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "net/world/trace.hpp"
#include "net/world/world.hpp"

namespace parley::world {

// Whether steps lack what complete() finds.
inline bool is_terse(const Trace& trace) {
  return trace.engine == "node" &&
         std::any_of(trace.steps.begin(), trace.steps.end(), [](const TraceStep& step) { return step.state.empty(); });
}

namespace complete_detail {

template <Process P>
TraceStep whole_step(World<P>& world, const TraceStep& terse, Event<P> event, Choices& choices) {
  const auto first = static_cast<std::uint32_t>(world.sent(event.process).size());
  if (event.kind == EventKind::kDeliver) event.message = world.sent(event.key.from)[event.key.sequence].message;
  const Effects<P>& effects = world.apply(event, choices);
  TraceStep whole = describe_step(terse.tick, event, world.local(event.process), effects, first);
  whole.digest = terse.digest;  // so that replay still holds it against the state
  return whole;
}

}  // namespace complete_detail

// Fills in texts, sends, outputs and states, as describe_step tells them, until so many bytes are added. Ends where the
// trace does not happen as recorded, which replay() explains; what follows stays terse. REQUIRES: processes exist.
template <Process P>
void complete(Trace& trace, const typename P::Config& config, std::size_t most_bytes = SIZE_MAX) {
  World<P> world(config, correct_in(trace, process_count(config)));
  std::size_t bytes = 0;
  for (TraceStep& step : trace.steps) {
    std::optional<Event<P>> event = event_of<P>(step, value_ops_of<P>(config));
    if (!event || world.refusal(*event) != Refusal::kNone || bytes > most_bytes) return;
    Choices choices = Choices::lenient(step.choices);
    TraceStep whole = complete_detail::whole_step<P>(world, step, *event, choices);
    if (!step.state.empty()) continue;
    bytes += bytes_of(whole);
    step = std::move(whole);
  }
}

}  // namespace parley::world
