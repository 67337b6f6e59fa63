// What engines need to know about a protocol apart from its handlers. They ask facts_of<P>(config), which works for a
// protocol type and for an erased protocol (erased.hpp) alike.
#pragma once

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "protocols/core/process.hpp"
#include "protocols/core/weights.hpp"

namespace parley {

struct AttackFacts {
  std::string_view name;
  std::span<const std::string_view> parameters;
};

struct ProtocolFacts {
  std::string_view name;
  std::span<const PropertyInfo> properties;  // the problem's, then one for each invariant
  std::size_t first_invariant = SIZE_MAX;
  std::span<const ParameterRange> ranges;
  std::span<const std::string_view> message_kinds;
  std::span<const AttackFacts> attacks;
  bool has_timers = false;  // of its own: a fault wrapper's do not count
  bool has_durable = false;
  bool has_records = false;
  bool has_operations = false;
  bool has_second_face = false;
  bool is_synchronous = false;
  bool tolerates_byzantine = true;
  bool is_uniform = false;      // the monitor also sees the outputs of servers that stop for good
  bool sees_restarted = false;  // and those of all others that do not lie

  constexpr PropertySet invariants() const {
    PropertySet all;
    for (std::size_t index = first_invariant; index < properties.size(); ++index) all.insert(index);
    return all;
  }
};

namespace facts_detail {

// Several signed alternatives are told apart by their statements: Signed_Vote.
template <class Alternative>
struct SignedKind {
  static constexpr std::string_view kName = names::type_name<Alternative>();
};
template <class Statement>
struct SignedKind<Signed<Statement>> {
  static constexpr auto kText = [] {
    constexpr std::string_view kPrefix = "Signed_";
    constexpr std::string_view kStatement = names::type_name<Statement>();
    std::array<char, kPrefix.size() + kStatement.size()> text{};
    std::copy(kStatement.begin(), kStatement.end(), std::copy(kPrefix.begin(), kPrefix.end(), text.begin()));
    return text;
  }();
  static constexpr std::string_view kName{kText.data(), kText.size()};
};

// Types in different namespaces, and instances of a template, can share a name. Later ones are numbered: Vote, Vote.2.
constexpr std::string distinct_kind(std::span<const std::string_view> names, std::size_t index) {
  const auto earlier = std::ranges::count(names.first(index), names[index]);
  std::string digits;
  for (auto number = earlier + 1; earlier > 0 && number > 0; number /= 10)
    digits.insert(digits.begin(), static_cast<char>('0' + number % 10));
  return std::string(names[index]) + (digits.empty() ? "" : ".") + digits;
}

template <const auto& kShared, std::size_t kIndex>
inline constexpr auto kDistinctText = [] {
  std::array<char, distinct_kind(kShared, kIndex).size()> text{};
  std::ranges::copy(distinct_kind(kShared, kIndex), text.begin());
  return text;
}();

template <const auto& kShared, std::size_t... Index>
constexpr auto distinct_kinds(std::index_sequence<Index...>) {
  if constexpr (((std::ranges::count(kShared, kShared[Index]) == 1) && ...)) {
    return kShared;
  } else {
    return std::array{std::string_view(kDistinctText<kShared, Index>.data(), kDistinctText<kShared, Index>.size())...};
  }
}

template <class Message>
struct Kinds {
  static constexpr std::array<std::string_view, 1> kNames{names::type_name<Message>()};
};
template <class... Alternative>
struct Kinds<std::variant<Alternative...>> {
  static constexpr bool kCollide = (int{walk_detail::kIsSigned<Alternative>} + ...) > 1;
  static constexpr std::array<std::string_view, sizeof...(Alternative)> kShared{
      (kCollide ? SignedKind<Alternative>::kName : names::type_name<Alternative>())...};
  static constexpr auto kNames = distinct_kinds<kShared>(std::index_sequence_for<Alternative...>{});
};

template <class P>
inline constexpr auto kWithInvariants = [] {
  constexpr std::size_t kCount = std::size(P::Problem::kProperties) + std::size(P::kInvariants);
  static_assert(kCount <= 32, "Parley: a protocol has at most 32 properties and invariants together");
  static_assert(std::ranges::all_of(P::kInvariants, &Invariant::fits<P>),
                "Parley: an invariant must take the protocol's own Config, State and Durable");
  std::array<PropertyInfo, kCount> all{};
  std::size_t next = 0;
  for (const PropertyInfo& property : P::Problem::kProperties) all[next++] = property;
  for (const Invariant& invariant : P::kInvariants) all[next++] = invariant.property;
  return all;
}();

// Whether the list is P's own. Only the compiler's spelling tells which class declares a static member.
template <class P>
consteval bool declares_invariants() {
  constexpr std::string_view kList = names::detail::pretty_value<&P::kInvariants>();
  const std::string_view owner = kList.substr(0, kList.rfind("::kInvariants"));
  return owner.substr(owner.find_first_not_of("& ", owner.find('&'))) == names::detail::argument_of(kTypeTag<P>);
}

// A wrapper that derives from a protocol and replaces its types does not inherit its invariants.
template <class P>
concept HasInvariants = requires {
  P::kInvariants;
}
&&(std::ranges::all_of(P::kInvariants, &Invariant::fits<P>) || !walk_detail::HasBase<P> || declares_invariants<P>());

template <class P>
concept HasQuorum = std::is_integral_v<decltype(P::quorum(std::declval<const typename P::Config&>()))>;

template <class P>
concept HasFeatures = requires(const typename P::State& state, std::uint64_t feature) {
  feature = *P::features(state).begin();
};

template <class Variant>
struct Attacks;
template <class... Attack>
struct Attacks<std::variant<Attack...>> {
  static constexpr std::array kAll{AttackFacts{Attack::kName, reflect::kFieldNames<Attack>}...};
};

template <class P>
constexpr ProtocolFacts derive() {
  static_assert(
      members_detail::OmitsInvariants<P> || std::is_final_v<P> || requires { P::kInvariants; },
      "Parley: kInvariants must be public, and must not come from two bases");
  ProtocolFacts facts;
  facts.name = P::kName;
  facts.properties = P::Problem::kProperties;
  facts.first_invariant = facts.properties.size();
  if constexpr (HasInvariants<P>) facts.properties = kWithInvariants<P>;
  if constexpr (requires { P::kRanges; }) facts.ranges = P::kRanges;
  facts.message_kinds = Kinds<typename P::Message>::kNames;
  facts.has_timers = !std::is_same_v<TimerType<P>, NoTimer>;
  facts.has_durable = !std::is_same_v<DurableType<P>, NoDurable>;
  facts.sees_restarted = facts.has_durable;
  if constexpr (requires { P::Problem::kSeesRestarted; }) facts.sees_restarted |= P::Problem::kSeesRestarted;
  facts.is_uniform = facts.sees_restarted;
  if constexpr (requires { P::Problem::kUniform; }) facts.is_uniform |= P::Problem::kUniform;
  facts.has_records = !std::is_same_v<RecordType<P>, NoRecord>;
  if constexpr (requires(const typename P::Output& output) { P::Problem::operation_of(output); })
    facts.has_operations = true;
  if constexpr (requires(const typename P::Config& config) { P::second_face(config); }) facts.has_second_face = true;
  if constexpr (requires { typename P::Attack; }) facts.attacks = Attacks<typename P::Attack>::kAll;
  if constexpr (requires { P::kSynchronous; }) facts.is_synchronous = true;
  if constexpr (requires { P::kStandsLiars; }) facts.tolerates_byzantine = P::kStandsLiars;
  if constexpr (requires { typename P::Honest; }) {
    facts.properties = derive<typename P::Honest>().properties;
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

template <class P>
std::span<const Invariant> invariants_of([[maybe_unused]] const typename P::Config& config) {
  if constexpr (ErasedProcess<P>) {
    return config.table().invariants;
  } else if constexpr (facts_detail::HasInvariants<P>) {
    return P::kInvariants;
  } else {
    return {};
  }
}

// How many of the n processes the protocol needs. Here and in the next two, P may be a fault wrapper.
template <class P>
std::uint32_t declared_quorum(const typename P::Config& config) {
  if constexpr (requires { typename P::Honest; }) {
    return declared_quorum<typename P::Honest>(config.honest);
  } else if constexpr (facts_detail::HasQuorum<P>) {
    return static_cast<std::uint32_t>(P::quorum(config));
  } else {
    if constexpr (ErasedProcess<P>) {
      if (config.table().quorum != nullptr) return config.table().quorum(config.value.get());
    }
    if constexpr (requires { config.t; }) {
      if (!server_weights(config).empty()) return servers_for_quorum(server_weights(config), config.t);
      return config.t < config.n ? static_cast<std::uint32_t>(config.n - config.t) : 1;
    }
    return config.n;
  }
}

// Whether the protocol promises progress while only a quorum is connected.
template <class P>
bool is_live_with_quorum([[maybe_unused]] const typename P::Config& config) {
  if constexpr (requires { typename P::Honest; }) {
    return is_live_with_quorum<typename P::Honest>(config.honest);
  } else if constexpr (ErasedProcess<P>) {
    return config.table().live_with_quorum != nullptr && config.table().live_with_quorum(config.value.get());
  } else if constexpr (requires { P::live_with_quorum(config); }) {
    return P::live_with_quorum(config);
  } else {
    return false;
  }
}

// Appends the protocol's own progress counters, if it declares any.
template <class P>
void append_features([[maybe_unused]] const typename P::State& state,
                     [[maybe_unused]] std::vector<std::uint64_t>& out) {
  if constexpr (requires { typename P::Honest; }) {
    append_features<typename P::Honest>(state.honest, out);
  } else if constexpr (ErasedProcess<P>) {
    if (state.table().features != nullptr) state.table().features(state.data(), out);
  } else if constexpr (facts_detail::HasFeatures<P>) {
    for (const auto feature : P::features(state)) out.push_back(static_cast<std::uint64_t>(feature));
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
