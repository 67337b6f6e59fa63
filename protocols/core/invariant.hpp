// Invariants over the states of correct processes that are up. A protocol lists them, and engines judge each as an
// `always` property, numbered after those of its problem:
//
//   static constexpr std::array kInvariants{
//       each_process<&commit_is_logged>("commit_is_logged", "a server commits only entries of its log"),
//       each_step<&term_grows>("term_grows", "a server's term never falls")};
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "protocols/core/names.hpp"
#include "protocols/core/optional_members.hpp"
#include "protocols/core/property.hpp"

namespace parley {

enum class InvariantScope : std::uint8_t { kProcess, kPair, kAll, kStep, kSignature };

namespace reflect {
struct SignedView;
}

// Each scope reads only its own members.
struct InvariantInput {
  const void* config = nullptr;
  const void* state = nullptr;
  const void* other = nullptr;  // kProcess: the durable value; kPair: the peer's state; kStep: the state before
  ProcessId self = {};
  std::span<const void* const> states = {};  // kAll
};

template <class T>
inline constexpr std::string_view kTypeTag = names::detail::pretty_type<T>();

// What an invariant's function takes; empty for what it does not read.
struct InvariantTypes {
  std::string_view config;
  std::string_view state;
  std::string_view durable = {};
};

struct StatementHashes {
  std::uint64_t slot = 0;  // the signer, and what the statement is about
  std::uint64_t content = 0;
};

struct Invariant {
  PropertyInfo property = {};
  InvariantScope scope = InvariantScope::kProcess;
  InvariantTypes types = {};
  bool (*holds)(const InvariantInput&) = nullptr;
  // kSignature, in place of `holds`: none for a statement of another type.
  std::optional<StatementHashes> (*hash_statement)(const reflect::SignedView&) = nullptr;
  // Of a bound on memory: the number that a flood of messages tries to raise.
  std::uint64_t (*memory_of)(const void* state) = nullptr;

  template <class P>
  constexpr bool fits() const {
    return (types.config.empty() || types.config == kTypeTag<typename P::Config>)&&(
        types.state.empty() || types.state == kTypeTag<typename P::State>)&&(types.durable.empty() ||
                                                                             types.durable == kTypeTag<DurableType<P>>);
  }
};

namespace invariant_detail {

template <class T>
const T& at(const void* value) {
  return *static_cast<const T*>(value);
}

template <class Config, class State>
bool call(bool (*holds)(const Config&, const State&), const InvariantInput& in) {
  return holds(at<Config>(in.config), at<State>(in.state));
}
template <class Config, class State>
bool call(bool (*holds)(const Config&, ProcessId, const State&), const InvariantInput& in) {
  return holds(at<Config>(in.config), in.self, at<State>(in.state));
}
template <class Config, class State, class Durable>
bool call(bool (*holds)(const Config&, ProcessId, const State&, const Durable&), const InvariantInput& in) {
  return holds(at<Config>(in.config), in.self, at<State>(in.state), at<Durable>(in.other));
}
template <class Config, class State>
bool call_two(bool (*holds)(const Config&, const State&, const State&), const InvariantInput& in) {
  return holds(at<Config>(in.config), at<State>(in.other), at<State>(in.state));
}
template <class Config, class State>
bool call_all(bool (*holds)(const Config&, std::span<const State* const>), const InvariantInput& in) {
  std::vector<const State*> states(in.states.size());
  for (std::size_t id = 0; id < states.size(); ++id) states[id] = static_cast<const State*>(in.states[id]);
  return holds(at<Config>(in.config), states);
}

template <class Config, class State, class... Rest>
constexpr InvariantTypes types_of(bool (*)(const Config&, const State&, Rest...)) {
  return {kTypeTag<Config>, kTypeTag<State>};
}
template <class Config, class... Local>
constexpr InvariantTypes types_of(bool (*)(const Config&, ProcessId, const Local&...)) {
  return {kTypeTag<Config>, kTypeTag<Local>...};
}
template <class Config, class State>
constexpr InvariantTypes types_of(bool (*)(const Config&, std::span<const State* const>)) {
  return {kTypeTag<Config>, kTypeTag<State>};
}

template <auto kHolds, InvariantScope kScope>
bool evaluate(const InvariantInput& in) {
  if constexpr (kScope == InvariantScope::kProcess) {
    return call(kHolds, in);
  } else if constexpr (kScope == InvariantScope::kAll) {
    return call_all(kHolds, in);
  } else {
    return call_two(kHolds, in);
  }
}

template <auto kHolds, InvariantScope kScope>
constexpr Invariant make(std::string_view name, std::string_view sentence) {
  return {{name, PropertyKind::kAlways, sentence, kNeedsNoOutput}, kScope, types_of(kHolds), &evaluate<kHolds, kScope>};
}

}  // namespace invariant_detail

// bool(const Config&, const State&), bool(const Config&, ProcessId, const State&), or the latter with const Durable&.
template <auto kHolds>
constexpr Invariant each_process(std::string_view name, std::string_view sentence) {
  return invariant_detail::make<kHolds, InvariantScope::kProcess>(name, sentence);
}

// bool(const Config&, const State& a, const State& b), for two different processes, in both orders.
template <auto kHolds>
constexpr Invariant each_pair(std::string_view name, std::string_view sentence) {
  return invariant_detail::make<kHolds, InvariantScope::kPair>(name, sentence);
}

// bool(const Config&, std::span<const State* const>), by process; null for one that is faulty or down.
template <auto kHolds>
constexpr Invariant all_processes(std::string_view name, std::string_view sentence) {
  return invariant_detail::make<kHolds, InvariantScope::kAll>(name, sentence);
}

// bool(const Config&, const State& before, const State& after), around a message or a timer.
template <auto kHolds>
constexpr Invariant each_step(std::string_view name, std::string_view sentence) {
  return invariant_detail::make<kHolds, InvariantScope::kStep>(name, sentence);
}

}  // namespace parley
