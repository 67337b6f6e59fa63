// Invariants that most replicated protocols need, each as one entry of kInvariants (docs/api.md).
#pragma once

#include <algorithm>
#include <array>
#include <functional>

#include "protocols/core/equal.hpp"
#include "protocols/core/hash.hpp"
#include "protocols/core/invariant.hpp"
#include "protocols/core/signed.hpp"

namespace parley {
namespace invariant_detail {

// The class of a data member or method, or the argument of a function.
template <class Member, class Owner>
Owner owner_of(Member Owner::*);
template <class Result, class Owner>
Owner owner_of(Result (*)(const Owner&));

using Parts = InlineVector<const void*, 2>;

// The values of type `wanted` that the fields, variants and optionals of `state` have just now. Fails a check if it can
// never have one, for the invariant would then hold without testing anything.
Parts find_parts(reflect::ConstRef state, const reflect::Type& wanted);

template <auto kAccessor>
using OwnerOf = decltype(owner_of(kAccessor));

template <class State, auto kAccessor>
Parts parts_in(const void* state) {
  return find_parts(reflect::const_ref(at<State>(state)), reflect::Description<OwnerOf<kAccessor>>::kType);
}

template <class Statement, auto... kFields>
std::optional<StatementHashes> hash_statement(const reflect::SignedView& value) {
  if (*value.whole.type->statement_identity != typeid(Statement)) return std::nullopt;
  const auto& statement = at<Statement>(value.statement.data);
  return StatementHashes{hash64(std::array{hash64(value.signer), hash64(std::invoke(kFields, statement))...}),
                         hash64(statement)};
}

// Several parts of one class, such as shards, are compared in order.
template <class State, auto kIndex, auto... kValues>
bool states_match(const InvariantInput& in) {
  const Parts ones = parts_in<State, kIndex>(in.state);
  const Parts others = parts_in<State, kIndex>(in.other);
  for (std::size_t part = 0; part < std::min(ones.size(), others.size()); ++part) {
    const auto agree_on = [&](auto field) {
      return parley::equal(std::invoke(field, at<OwnerOf<kIndex>>(ones[part])),
                           std::invoke(field, at<OwnerOf<kIndex>>(others[part])));
    };
    if (agree_on(kIndex) && !(agree_on(kValues) && ...)) return false;
  }
  return true;
}

template <auto kMeasure>
std::uint64_t memory_of_part(const void* part) {
  if constexpr (requires { std::invoke(kMeasure, at<OwnerOf<kMeasure>>(part)).size(); }) {
    return std::invoke(kMeasure, at<OwnerOf<kMeasure>>(part)).size();
  } else {
    return std::invoke(kMeasure, at<OwnerOf<kMeasure>>(part));
  }
}

template <class State, auto kMeasure>
std::uint64_t memory_of(const void* state) {
  std::uint64_t used = 0;
  for (const void* part : parts_in<State, kMeasure>(state)) used += memory_of_part<kMeasure>(part);
  return used;
}

template <class Result, class Config, class Part>
Config config_of(Result (*)(const Config&, const Part&));

template <class State, auto kMeasure, auto kLimit>
bool memory_is_within(const InvariantInput& in) {
  return std::ranges::all_of(parts_in<State, kMeasure>(in.state), [&](const void* part) {
    const std::uint64_t used = memory_of_part<kMeasure>(part);
    if constexpr (std::is_integral_v<decltype(kLimit)>) {
      return used <= std::uint64_t{kLimit};
    } else {
      return used == 0 || used <= kLimit(at<decltype(config_of(kLimit))>(in.config), at<OwnerOf<kMeasure>>(part));
    }
  });
}

}  // namespace invariant_detail

// Of the Signed<Statement> that a correct process sends in its own name, no two differ if they agree in kFields.
// The engines remember these across restarts.
template <class Statement, auto... kFields>
constexpr Invariant signs_once(std::string_view name,
                               std::string_view sentence = "a correct process never signs conflicting statements") {
  return {.property = {name, PropertyKind::kAlways, sentence, kNeedsNoOutput},
          .scope = InvariantScope::kSignature,
          .hash_statement = &invariant_detail::hash_statement<Statement, kFields...>};
}

// Two processes that agree in kIndex agree in the values. All are members of State, or of one class within it.
template <class State, auto kIndex, auto kValue, auto... kMore>
constexpr Invariant same_state_at(
    std::string_view name = "same_state",
    std::string_view sentence = "replicas at the same applied index hold the same state") {
  return {{name, PropertyKind::kAlways, sentence, kNeedsNoOutput},
          InvariantScope::kPair,
          {{}, kTypeTag<State>},
          &invariant_detail::states_match<State, kIndex, kValue, kMore...>};
}

// kMeasure is a container in State or in a Part of it, or a function that counts what a Part holds. kLimit is a number,
// or a function of Config and Part.
template <class State, auto kMeasure, auto kLimit>
constexpr Invariant bounded_memory(std::string_view name = "bounded_memory",
                                   std::string_view sentence = "a process stores no more than its limit") {
  Invariant made{.property = {name, PropertyKind::kAlways, sentence, kNeedsNoOutput},
                 .types = {{}, kTypeTag<State>},
                 .holds = &invariant_detail::memory_is_within<State, kMeasure, kLimit>,
                 .memory_of = &invariant_detail::memory_of<State, kMeasure>};
  if constexpr (!std::is_integral_v<decltype(kLimit)>)
    made.types.config = kTypeTag<decltype(invariant_detail::config_of(kLimit))>;
  return made;
}

template <std::size_t kCount, class... More>
constexpr auto with_invariants(const std::array<Invariant, kCount>& first, const More&... more) {
  std::array<Invariant, kCount + sizeof...(More)> all{};
  std::ranges::copy(std::array{more...}, std::ranges::copy(first, all.begin()).out);
  return all;
}

}  // namespace parley
