// Properties are written once per problem, over emitted outputs, as a monitor: a walkable value that every engine
// feeds with the outputs of correct processes and asks for its verdicts.
//
// Kinds:
//   always      no reachable state violates it
//   sometimes   some reachable state satisfies it; guards against an `always` that holds because nothing happens
//   eventually  every fair run satisfies it in the end; engines judge it when a run has nothing left to do, or when its
//               time is up after a healthy period
//   eventually always
//               every fair run satisfies it from some point on, so it may not become unfulfilled again and again
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "protocols/core/ids.hpp"

namespace parley {

enum class PropertyKind : std::uint8_t { kAlways, kSometimes, kEventually, kEventuallyAlways };

constexpr bool is_liveness(PropertyKind kind) {
  return kind == PropertyKind::kEventually || kind == PropertyKind::kEventuallyAlways;
}

constexpr std::string_view to_string(PropertyKind kind) {
  switch (kind) {
    case PropertyKind::kAlways:
      return "always";
    case PropertyKind::kSometimes:
      return "sometimes";
    case PropertyKind::kEventually:
      return "eventually";
    case PropertyKind::kEventuallyAlways:
      return "eventually_always";
  }
  return "always";
}

// So many times the longest delay of a message in the healthy phase.
struct MessageDelays {
  std::uint64_t count = 0;
};

// A length of healthy time (docs/fault-model.md): the sum of both parts.
struct TimeBound {
  Ticks ticks;
  MessageDelays delays;

  // NOLINTBEGIN(google-explicit-constructor): each of these is a length of time
  constexpr TimeBound(Ticks length, MessageDelays further = {}) : ticks(length), delays(further) {}
  constexpr TimeBound(MessageDelays length) : delays(length) {}
  template <ChronoDuration D>
  constexpr TimeBound(D length, MessageDelays further = {}) : ticks(ticks_of_duration(length)), delays(further) {}
  // NOLINTEND(google-explicit-constructor)
};

// Of a liveness property.
struct ProgressBounds {
  std::optional<TimeBound> within = {};        // it is never unfulfilled for longer
  std::optional<TimeBound> again_within = {};  // outputs that test it never end, and are never further apart
};

struct PropertyInfo {
  std::string_view name;
  PropertyKind kind;
  std::string_view formula;  // for people: what it says, in the words of the problem
  // What puts it to the test, to complete "never tested: it needs ...". Until then it is unknown.
  std::string_view needs = "an output of a correct process";
  ProgressBounds bounds = {};

  constexpr PropertyInfo within(TimeBound bound) const {
    return {name, kind, formula, needs, {bound, bounds.again_within}};
  }
  constexpr PropertyInfo again_within(TimeBound bound) const {
    return {name, kind, formula, needs, {bounds.within, bound}};
  }
};

// PropertyInfo::needs of a property that every run tests, such as "nobody raises an alarm".
inline constexpr std::string_view kNeedsNoOutput{};

// Every protocol has this property beside its numbered ones. It is reported only when it is violated.
inline constexpr PropertyInfo kHandlersReturn{"handlers_return", PropertyKind::kAlways,
                                              "every handler returns: it does not throw, fail a check, crash or hang"};

// A set of properties of one problem, by index into its `properties`.
struct PropertySet {
  std::uint32_t bits = 0;

  static constexpr PropertySet of(std::size_t index) { return PropertySet{std::uint32_t{1} << index}; }
  static constexpr PropertySet all() { return PropertySet{~std::uint32_t{0}}; }
  // These properties, or none.
  template <class... Index>
  static constexpr PropertySet of_if(bool condition, Index... index) {
    return condition ? (of(static_cast<std::size_t>(index)) | ...) : PropertySet{};
  }
  constexpr void insert(std::size_t index) { bits |= std::uint32_t{1} << index; }
  constexpr bool contains(std::size_t index) const { return ((bits >> index) & 1) != 0; }
  constexpr bool empty() const { return bits == 0; }
  constexpr PropertySet operator|(PropertySet other) const { return PropertySet{bits | other.bits}; }
  constexpr PropertySet operator&(PropertySet other) const { return PropertySet{bits & other.bits}; }
  constexpr PropertySet without(PropertySet other) const { return PropertySet{bits & ~other.bits}; }
  friend constexpr bool operator==(PropertySet, PropertySet) = default;
};

// One end of an operation that a client asks for. A monitor whose problem has clients says which outputs are one, by
// `static std::optional<Operation> operation_of(output)`; deployments time operations by it.
struct Operation {
  std::uint64_t id = 0;  // within its process
  bool ends = false;
};

template <class M>
constexpr bool has_property_of(PropertyKind kind) {
  for (const PropertyInfo& property : M::kProperties)
    if (property.kind == kind) return true;
  return false;
}

template <class M>
constexpr bool has_liveness_property() {
  return has_property_of<M>(PropertyKind::kEventually) || has_property_of<M>(PropertyKind::kEventuallyAlways);
}

// M is a monitor of outputs O.
//   kProperties            an array of PropertyInfo, at most 32
//   observe(who, output)   a correct process emitted; amortised constant time
//   broken()               the `always` properties violated so far: never shrinks
//   witnessed()            the `sometimes` properties satisfied so far: never shrinks
//   unfulfilled()          the liveness properties that do not hold if nothing more happens
//   kUniform               optional, true: observe() also gets the outputs of servers that later stop for good
//   kSeesRestarted         optional, true: it also gets those of all other faulty processes that do not lie
//   unpromised()           optional: those that this instance does not promise, and nobody judges
//   tested_by(who, output) optional: those that this output puts to the test, asked just before it is observed;
//                          by default, all
//   untestable()           optional: those that even a complete run of this instance may leave untested; they then get
//                          no verdict unless the experiment names them
template <class M, class O>
concept Monitor = std::copyable<M> && requires(M& monitor, const M& seen, ProcessId who, const O& output) {
  {std::span<const PropertyInfo>(M::kProperties)};
  monitor.observe(who, output);
  { seen.broken() } -> std::same_as<PropertySet>;
} &&(std::same_as<decltype(std::declval<const M&>().witnessed()), PropertySet> ||
     (!has_property_of<M>(PropertyKind::kSometimes))) &&
    (std::same_as<decltype(std::declval<const M&>().unfulfilled()), PropertySet> || (!has_liveness_property<M>()));

// A monitor without properties of the kind need not have the function.
template <class M>
constexpr PropertySet witnessed_in(const M& monitor) {
  if constexpr (requires { monitor.witnessed(); }) return monitor.witnessed();
  return {};
}
template <class M>
constexpr PropertySet unfulfilled_in(const M& monitor) {
  if constexpr (requires { monitor.unfulfilled(); }) return monitor.unfulfilled();
  return {};
}

// Shows the monitor an output, and adds the properties that it puts to the test to `tested`. Engines keep that set
// outside the monitor, where it would multiply the states of a search.
template <class M, class O>
void observe_output(M& monitor, ProcessId who, const O& output, PropertySet& tested) {
  if constexpr (requires { monitor.tested_by(who, output); }) {
    if (tested != PropertySet::all()) tested = tested | std::as_const(monitor).tested_by(who, output);
  } else {
    tested = PropertySet::all();
  }
  monitor.observe(who, output);
}

}  // namespace parley
