// What a run leaves behind, one format for the simulator, the explorer, campaigns and real nodes: JSON lines, the first
// a header, then one a step. `parley replay` carries the events out again, `parley conform` holds the states against a
// model, the report draws the sends and deliveries.
//
// Recorded at the one step boundary (TraceRecorder::record), never inside a handler.
#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <iosfwd>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "net/world/event.hpp"
#include "net/world/step.hpp"
#include "protocols/core/coin_source.hpp"
#include "protocols/core/hash.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/property.hpp"

namespace parley::world {

struct TraceSend {
  std::uint32_t sequence = 0;
  std::optional<std::vector<std::uint32_t>> to;  // none: every process but the sender
  std::string text;
};

// How much a step says of itself. Terse ones leave out what carrying the trace out again tells (complete.hpp): else the
// traces of long runs would grow with the states.
enum class TraceDetail : std::uint8_t { kWhole, kTerse };

// Bytes are the canonical codec's, in hexadecimal.
struct TraceStep {
  std::uint64_t tick = 0;  // logical; of real nodes: microseconds
  EventKind kind = EventKind::kStart;
  std::uint32_t process = 0;
  std::uint32_t from = 0;      // kDeliver and kInject
  std::uint32_t sequence = 0;  // kDeliver: the message's key
  std::string message;         // kInject: its bytes
  std::string timer;           // kTimer: its bytes
  std::string text;            // the message or timer, for people
  std::vector<std::uint64_t> choices;
  std::vector<TraceSend> sends;
  std::vector<std::string> outputs;  // for people
  std::string state;                 // bytes of the state after the step
  std::string state_text;            // for people; may be empty
  std::uint32_t sent = 0;            // kTerse: the number of payloads sent, in place of `sends`
  std::uint64_t digest = 0;          // kTerse, of some steps: digest_of_state() after it; 0: not given

  std::vector<std::string> timers = {};  // those that the step sets and cancels, as text
  Cut cut = {};
  std::uint64_t hundredths = 0;  // of a timed exploration, and not in the file: the time, rounded up
  bool is_stop = false;          // kCrash: a node without a launcher has stopped in order, and recorded that itself
};

// About as many as the step takes in memory, or in a file.
inline std::size_t bytes_of(const TraceStep& step) {
  return step.text.size() + step.state.size() + step.state_text.size();
}

// A step whose handler did not return. It has an event and choices, but no effects and no state.
struct FailedStep {
  TraceStep step;
  std::string what;  // Failure::text
};

struct Trace {
  // `engine` is simulate, explore, attack, node or verify; `experiment` the whole document the run came from;
  // `violation` the violated property, empty when none was.
  std::string protocol;
  std::string engine;
  std::uint64_t seed = 0;
  nlohmann::json experiment;
  std::string violation;
  std::vector<std::uint32_t> faulty;
  std::optional<std::uint64_t> loop_from;  // the steps from this one on lead back to the state before it, for ever
  std::vector<TraceStep> steps;
  std::optional<FailedStep> failure = {};  // follows the last step
  bool has_timers = false;                 // whether the file holds TraceStep::timers
  std::optional<std::uint64_t> repeats_from = {};  // a stall went on with steps of the kinds from this one on
  ProcessSet stopped = {};  // of an exploration: the servers that stay down, and of which nothing is expected
  CoinSource coins = {};    // not in the file, whose steps have each toss among their choices
  // The violated property must be tested again and again, and no output does so from this step on.
  std::optional<std::uint64_t> owed_from = {};
  // Of real nodes: a launcher has recorded each crash at its time. Otherwise one may lie anywhere after a last step.
  bool dates_crashes = false;
  bool ends_early = false;  // of one node, which went on after the last step; not in the file's text
};

// In a node's own file, a step that waits for the disk with records or outputs has this member. A line of this kind
// says when the oldest such `steps` were released. It is read into their ticks (held_steps.hpp).
inline constexpr std::string_view kHeld = "held";
inline constexpr std::string_view kRelease = "release";
// A node cannot change its header, so there a last line of this kind has the header's member `failure`.
inline constexpr std::string_view kFailure = "failure";

// Makes the trace a counterexample to `property`. Any schedule can refute safety, but a run refutes liveness only if it
// is fair to the timers. Its file therefore holds them, so that replay can tell when the code sets other ones.
void set_violation(Trace& trace, std::string_view property, std::span<const PropertyInfo> properties);

// As a trace writes it.
std::string_view name_of(EventKind kind);

// Whether the states are the protocol's own: the explorer's adversary, and that of a model, is no process. Else they
// are those of faults::Mixed.
bool is_of_protocol_alone(const Trace& trace);

// Those of the processes 0 .. processes-1 that the header does not call faulty.
ProcessSet correct_in(const Trace& trace, std::uint32_t processes);

std::string to_hex(const Bytes& bytes);
// Empty when `text` is not an even number of hexadecimal digits.
std::optional<Bytes> from_hex(std::string_view text);

nlohmann::json header_to_json(const Trace& trace);
nlohmann::json step_to_json(const TraceStep& step);
nlohmann::json failure_to_json(const FailedStep& failed);

void print_trace(const Trace& trace, std::ostream& out);
void write_trace(const Trace& trace, const std::filesystem::path& path);  // throws EnvironmentError
Trace read_trace(const std::filesystem::path& path);                      // throws InputError with the line
Trace parse_trace(std::istream& in, const std::string& file_name);        // the same, from any stream

// For people. A protocol that wraps another may say itself how its timers and states read.
template <Process P, class T>
std::string text_of(const T& value) {
  if constexpr (requires { P::text_of(value); }) {
    return P::text_of(value);
  } else {
    return to_text(value);
  }
}

// Two texts around their first difference: "MADE, recorded was RECORDED".
std::string contrast(std::string_view made, std::string_view recorded);

// Without a range, the timer is cancelled.
std::string describe_timer(const std::string& timer, const TickRange* after);

// Describes one step, its signatures symbolic. `first_sequence` is the number of payloads `event.process` had sent
// before it. Q is P or, of a correct process, what P wraps (Stepper::deliver).
template <Process P, class Q = P>
TraceStep describe_step(std::uint64_t tick, const Event<P>& event, const LocalState<P>& after,
                        const Effects<Q>& effects, std::uint32_t first_sequence) {
  TraceStep step;
  step.tick = tick;
  step.kind = event.kind;
  step.process = event.process.value;
  step.from = event.key.from.value;
  step.sequence = event.key.sequence;
  if (event.message) {
    const typename P::Message message = symbolic(*event.message);
    if (event.kind == EventKind::kInject) step.message = to_hex(encode(message));
    step.text = to_text(message);
  }
  if (event.timer) {
    const TimerType<P> timer = symbolic(*event.timer);
    step.timer = to_hex(encode(timer));
    step.text = text_of<P>(timer);
  }
  step.choices = event.choices;
  step.cut = event.cut;
  std::uint32_t sequence = first_sequence;
  for (const Effect<Q>& effect : effects) {
    if (const auto* send = std::get_if<Send<Q>>(&effect)) {
      step.sends.push_back({sequence++, std::vector{send->to.value}, to_text(symbolic(send->message))});
    } else if (const auto* broadcast = std::get_if<Broadcast<Q>>(&effect)) {
      step.sends.push_back({sequence++, std::nullopt, to_text(symbolic(broadcast->message))});
    } else if (const auto* multicast = std::get_if<Multicast<Q>>(&effect)) {
      std::vector<std::uint32_t> to;
      multicast->to.for_each([&](ProcessId id) { to.push_back(id.value); });
      step.sends.push_back({sequence++, std::move(to), to_text(symbolic(multicast->message))});
    } else if (const auto* emit = std::get_if<Emit<Q>>(&effect)) {
      step.outputs.push_back(to_text(symbolic(emit->output)));
    } else if (const auto* set = std::get_if<SetTimer<Q>>(&effect)) {
      step.timers.push_back(describe_timer(text_of<P>(symbolic(timer_of<P>(set->timer))), &set->after));
    } else if (const auto* cancel = std::get_if<CancelTimer<Q>>(&effect)) {
      step.timers.push_back(describe_timer(text_of<P>(symbolic(timer_of<P>(cancel->timer))), nullptr));
    }
  }
  const typename P::State state = symbolic(after.state);
  step.state = to_hex(encode(state));
  step.state_text = text_of<P>(state);
  return step;
}

// `before` is the process as it was before the event.
template <Process P>
FailedStep describe_failure(std::uint64_t tick, const Event<P>& event, const LocalState<P>& before, std::string what) {
  FailedStep failed{describe_step<P>(tick, event, before, Effects<P>(), 0), std::move(what)};
  failed.step.state.clear();
  failed.step.state_text.clear();
  return failed;
}

// Never 0.
template <class State>
std::uint64_t digest_of_state(const State& state) {
  return std::max<std::uint64_t>(1, hash64(symbolic(state)));
}

// The same without what can be computed again. A digest costs a copy of the state, so not every step needs one.
template <Process P>
TraceStep describe_tersely(std::uint64_t tick, const Event<P>& event, const LocalState<P>& after,
                           const Effects<P>& effects, bool with_digest) {
  TraceStep step;
  step.tick = tick;
  step.kind = event.kind;
  step.process = event.process.value;
  step.from = event.key.from.value;
  step.sequence = event.key.sequence;
  if (event.timer) step.timer = to_hex(encode(symbolic(*event.timer)));
  step.choices = event.choices;
  for (const Effect<P>& effect : effects)
    if (std::holds_alternative<Send<P>>(effect) || std::holds_alternative<Broadcast<P>>(effect) ||
        std::holds_alternative<Multicast<P>>(effect))
      ++step.sent;
  if (with_digest) step.digest = digest_of_state(after.state);
  return step;
}

// The event that `step` records. Empty when its bytes do not decode: the trace belongs to another protocol.
// `erased` is value_ops_of<P>(config).
template <Process P>
std::optional<Event<P>> event_of(const TraceStep& step, const reflect::ValueOps* erased = nullptr) {
  Event<P> event{step.kind, ProcessId{step.process}, {ProcessId{step.from}, step.sequence}, {}, {}, step.choices};
  event.cut = step.cut;
  if (step.kind == EventKind::kInject) {
    const std::optional<Bytes> bytes = from_hex(step.message);
    if (!bytes) return std::nullopt;
    event.message = decode<typename P::Message>(*bytes, {}, erased).value;
    if (!event.message) return std::nullopt;
  }
  if (step.kind == EventKind::kTimer) {
    const std::optional<Bytes> bytes = from_hex(step.timer);
    if (!bytes) return std::nullopt;
    event.timer = decode<TimerType<P>>(*bytes, {}, erased).value;
    if (!event.timer) return std::nullopt;
  }
  return event;
}

}  // namespace parley::world
