// The contract every protocol is written against.
//
// A protocol P is a type with, as members:
//   Config    immutable parameters of an instance, the same for all processes; an aggregate with `n` and `t`
//   State     everything one process remembers; lost in a crash
//   Durable   what survives a crash; Record  one durable change, applied by `apply(Durable&, const Record&)`
//   Message   what processes send; Timer  what they set; Output  what they tell the outside, and properties observe
//   Problem   the monitor of the problem P solves (property.hpp)
//   kName     its name in experiment files
// and static handlers, each a pure function of its arguments that appends effects to the context:
//   initial(config, self, durable) -> State   the state at the start, or after a crash, from what is durable
//   on_start(config, state, context)          first step of a process, and again after a restart
//   on_message(config, state, from, message, context)    `from` is authentic
//   on_timer(config, state, timer, context)   an armed timer went off; it is armed no longer
//   validate(config) -> optional<ConfigProblem>   why an instance makes no sense, naming the parameter
//   problem(config, correct) -> Problem       the monitor for an instance whose correct processes are given
// Timers, storage, initial, validate and problem may be left out where there is nothing to say (docs/api.md),
// and, if it likes, for those who watch a real node:
//   gauges(state) -> vector<Gauge>            numbers that tell how it stands: its term, its view, what is committed
//   kUnsafe                                   the parameters that can void its guarantees (unsafe.hpp)
//   quorum(config) -> integer                 how many of the n processes it needs, without overrides; else n - t
// and, if it likes, for campaigns:
//   live_with_quorum(config) -> bool          it promises progress while only a quorum is connected
//   features(state) -> range of unsigned      its own progress counters
// and, where it has no map to a threshold automaton (models/maps/):
//   kNoModel                                  why, for `parley list`; no_model:: has what several have in common
//
// Processes 0 .. n-1 solve the problem. A protocol whose problem has clients adds `clients` to its Config: processes
// n .. n+clients-1 run the same handlers and take the client's part (they ask, retry, and emit what they asked and were
// told), so that every engine, fault and deployment treats them like any process. Broadcasts go to 0 .. n-1.
//
// All value types but Config are walkable (walk.hpp): no pointer, no float, no unordered container.
// A handler has no clock, socket, thread, global or I/O, and keeps nothing but `state`.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/context.hpp"
#include "protocols/core/hash.hpp"
#include "protocols/core/invariant.hpp"
#include "protocols/core/property.hpp"
#include "protocols/core/range.hpp"
#include "protocols/core/unsafe.hpp"

namespace parley {

// The processes of a threshold automaton have no names, count how many have sent something, and know no time.
namespace no_model {
inline constexpr std::string_view kOfTwoEnds =
    "it is about the order of frames between two ends: there is nobody to count";
inline constexpr std::string_view kOfNames =
    "neighbours depend on identifiers, and the processes of a threshold automaton are anonymous";
inline constexpr std::string_view kOfSums =
    "it is about numbers and who learns them; a threshold automaton counts messages";
}  // namespace no_model

// Named in snake_case.
struct Gauge {
  std::string_view name;
  std::uint64_t value = 0;
};

// A parameter that makes no sense, e.g. {"n", "must be greater than 3 t, so at least 7 for t = 2"}.
struct ConfigProblem {
  std::string parameter;
  std::string expectation;
  // Nothing else is wrong, and the protocol runs; only what it promises is lost.
  bool beyond_resilience = false;
};

// What is wrong with n where a protocol stands n > `factor` t. Ask last: see beyond_resilience.
inline std::optional<ConfigProblem> check_resilience(std::uint32_t n, std::uint32_t t, std::uint32_t factor) {
  const std::uint64_t least = std::uint64_t{factor} * t + 1;
  if (n >= least) return std::nullopt;
  return ConfigProblem{"n",
                       "must be greater than " + std::to_string(factor) + " t, so at least " + std::to_string(least) +
                           " for t = " + std::to_string(t),
                       true};
}

// Servers and clients together.
template <class Config>
constexpr std::uint32_t process_count(const Config& config) {
  if constexpr (requires { config.clients; }) {
    return config.n + config.clients;
  } else {
    return config.n;
  }
}

// True, or a static_assert of walk.hpp that says why not: taking the address makes the compiler look inside.
template <class T>
constexpr bool walks() {
  [[maybe_unused]] constexpr std::uint64_t (*walker)(const T&) = &hash64<T>;
  return true;
}

template <class T>
concept Walkable = walks<T>() && std::default_initializable<T> && std::copyable<T>;

namespace members_detail {

template <class P>
concept HasName = std::convertible_to<decltype(P::kName), std::string_view>;
template <class P>
concept HasConfig = std::convertible_to<decltype(std::declval<typename P::Config>().n), std::uint32_t>;
template <class P>
concept HasOnStart = requires(const typename P::Config& config, typename P::State& state, Context<P>& context) {
  P::on_start(config, state, context);
};
template <class P>
concept HasOnMessage = requires(const typename P::Config& config, typename P::State& state, ProcessId from,
                                const typename P::Message& message, Context<P>& context) {
  P::on_message(config, state, from, message, context);
};
template <class P>
concept HasOnTimer = requires(const typename P::Config& config, typename P::State& state, const TimerType<P>& timer,
                              Context<P>& context) {
  P::on_timer(config, state, timer, context);
}
|| (OmitsOnTimer<P> && std::same_as<TimerType<P>, NoTimer>);
template <class P>
concept HasInitial = requires(const typename P::Config& config, ProcessId id, DurableType<P>& durable) {
  { P::initial(config, id, durable) } -> std::same_as<typename P::State>;
}
|| (OmitsInitial<P> && std::same_as<DurableType<P>, NoDurable>);
template <class P>
concept HasValidate = requires(const typename P::Config& config) {
  { P::validate(config) } -> std::same_as<std::optional<ConfigProblem>>;
}
|| OmitsValidate<P>;
// A monitor that expects progress must learn of whom.
template <class P>
concept HasProblem = requires(const typename P::Config& config, const ProcessSet& correct) {
  { P::problem(config, correct) } -> std::same_as<typename P::Problem>;
}
|| (OmitsProblem<P> && !has_liveness_property<typename P::Problem>() &&
    !requires { &P::Problem::correct; });
template <class P>
concept HasApply = requires(DurableType<P>& durable, const RecordType<P>& record) {
  apply(durable, record);
};

}  // namespace members_detail

template <class P>
concept TypedProcess = Walkable<typename P::State> && Walkable<DurableType<P>> && Walkable<RecordType<P>> &&
    Walkable<typename P::Message> && Walkable<TimerType<P>> && Walkable<typename P::Output> &&
    Walkable<typename P::Problem> && Monitor<typename P::Problem, typename P::Output> && members_detail::HasName<P> &&
    members_detail::HasConfig<P> && members_detail::HasOnStart<P> && members_detail::HasOnMessage<P> &&
    members_detail::HasOnTimer<P> && members_detail::HasInitial<P> && members_detail::HasValidate<P> &&
    members_detail::HasProblem<P> && members_detail::HasApply<P>;

// The optional functions, with their defaults.
template <class P>
void call_on_timer(const typename P::Config& config, typename P::State& state, const TimerType<P>& timer,
                   Context<P>& context) {
  if constexpr (!members_detail::OmitsOnTimer<P>) P::on_timer(config, state, timer, context);
}
template <class P, class Durable>
typename P::State initial_state(const typename P::Config& config, ProcessId self, Durable&& durable) {
  if constexpr (members_detail::OmitsInitial<P>) {
    return {};
  } else {
    return P::initial(config, self, durable);
  }
}
template <class P>
std::optional<ConfigProblem> validate_config(const typename P::Config& config) {
  if constexpr (!members_detail::OmitsValidate<P>) return P::validate(config);
  return std::nullopt;
}
template <class P>
typename P::Problem initial_monitor(const typename P::Config& config, const ProcessSet& correct) {
  if constexpr (members_detail::OmitsProblem<P>) {
    return {};
  } else {
    return P::problem(config, correct);
  }
}

// An erased protocol (erased.hpp) was checked when its table was built.
template <class P>
concept Process = walk_detail::IsErased<typename P::Message> || TypedProcess<P>;

}  // namespace parley
