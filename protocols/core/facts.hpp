// What engines need to know about a protocol apart from its handlers. They ask facts_of<P>(config), which works for a
// protocol type and for an erased protocol (erased.hpp) alike.
#pragma once

#include <array>
#include <span>
#include <string_view>
#include <type_traits>
#include <variant>

#include "protocols/core/process.hpp"

namespace parley {

struct AttackFacts {
  std::string_view name;
  std::span<const std::string_view> parameters;
};

struct ProtocolFacts {
  std::string_view name;
  std::span<const PropertyInfo> properties;
  std::span<const std::string_view> message_kinds;
  std::span<const AttackFacts> attacks;
  bool has_timers = false;  // of its own: a fault wrapper's do not count
  bool has_durable = false;
  bool has_records = false;
  bool has_operations = false;
  bool has_second_face = false;
  bool is_synchronous = false;
  bool tolerates_byzantine = true;
};

namespace facts_detail {

template <class Message>
struct Kinds {
  static constexpr std::array<std::string_view, 1> kNames{names::type_name<Message>()};
};
template <class... Alternative>
struct Kinds<std::variant<Alternative...>> {
  static constexpr std::array<std::string_view, sizeof...(Alternative)> kNames{names::type_name<Alternative>()...};
};

template <class Variant>
struct Attacks;
template <class... Attack>
struct Attacks<std::variant<Attack...>> {
  static constexpr std::array kAll{AttackFacts{Attack::kName, reflect::kFieldNames<Attack>}...};
};

template <class P>
constexpr ProtocolFacts derive() {
  ProtocolFacts facts;
  facts.name = P::kName;
  facts.properties = P::Problem::kProperties;
  facts.message_kinds = Kinds<typename P::Message>::kNames;
  facts.has_timers = !std::is_same_v<typename P::Timer, NoTimer>;
  facts.has_durable = !std::is_same_v<typename P::Durable, NoDurable>;
  facts.has_records = !std::is_same_v<typename P::Record, NoRecord>;
  if constexpr (requires(const typename P::Output& output) { P::Problem::operation_of(output); })
    facts.has_operations = true;
  if constexpr (requires(const typename P::Config& config) { P::second_face(config); }) facts.has_second_face = true;
  if constexpr (requires { typename P::Attack; }) facts.attacks = Attacks<typename P::Attack>::kAll;
  if constexpr (requires { P::kSynchronous; }) facts.is_synchronous = true;
  if constexpr (requires { P::kStandsLiars; }) facts.tolerates_byzantine = P::kStandsLiars;
  if constexpr (requires { typename P::Honest; }) {
    facts.has_timers = derive<typename P::Honest>().has_timers;
    facts.is_synchronous = derive<typename P::Honest>().is_synchronous;
  }
  return facts;
}

}  // namespace facts_detail

template <class P>
inline constexpr ProtocolFacts kFactsOf = facts_detail::derive<P>();

// Erased itself, or a wrapper around it.
template <class P>
concept ErasedProcess = walk_detail::IsErased<typename P::Message>;

template <class P>
const ProtocolFacts& facts_of([[maybe_unused]] const typename P::Config& config) {
  if constexpr (ErasedProcess<P>) {
    return config.table().facts;
  } else {
    return kFactsOf<P>;
  }
}

// What decode() needs to read the protocol's values.
template <class P>
const reflect::ValueOps* value_ops_of([[maybe_unused]] const typename P::Config& config) {
  if constexpr (ErasedProcess<P>) {
    return config.table().values.data();
  } else {
    return nullptr;
  }
}

// T{}, where T is one of the protocol's types.
template <class T, class Config>
T default_value([[maybe_unused]] const Config& config) {
  if constexpr (requires { T::default_of(config.table()); }) {
    return T::default_of(config.table());
  } else {
    return T{};
  }
}

// value = T{}, but an erased value keeps its type.
template <class T>
void reset_value(T& value) {
  if constexpr (requires { T::default_of(value.table()); }) {
    value = T::default_of(value.table());
  } else {
    value = T{};
  }
}

// The T that `value` is, or that it holds if it is erased.
template <class T, class Held>
const T& typed(const Held& value) {
  if constexpr (walk_detail::IsErased<Held>) {
    check(*value.ops().identity == typeid(T), "an erased value holds another type");
    return value.template as<T>();
  } else {
    return value;
  }
}

}  // namespace parley
