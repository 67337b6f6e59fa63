// Reads the members of a protocol's Config by their names: what a protocol declares as a field is what a user writes
// under "parameters".
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>
#include <type_traits>
#include <vector>

#include "experiment/document.hpp"
#include "experiment/readers/parameter_type.hpp"
#include "protocols/core/process.hpp"
#include "protocols/core/reflect/aggregate.hpp"
#include "protocols/core/topology.hpp"

namespace parley::experiment {

namespace parameters_detail {

// An enumerator as users write it: TwoLabels, or two_labels itself, is two_labels.
std::string enumerator_word(std::string_view name);
std::int64_t read_signed(const Place& place, std::int64_t least, std::int64_t most);
// The index of the one that stands there; empty ones are none.
std::size_t read_word(const Place& place, const std::vector<std::string>& words);
// Throws InputError for a place that is no object, or has another member.
void check_members(const Place& place, const std::vector<std::string_view>& known);

// With `top`, members that the experiment states elsewhere are left out.
void read_object(const Place& place, const ParameterType& type, void* object, bool top);

// What the experiment states elsewhere: n and t at its top, the topology in a section of its own. Not so within a
// member.
template <bool kTop, class Config, std::size_t Index>
constexpr bool is_elsewhere() {
  using Field = std::remove_cvref_t<decltype(boost::pfr::get<Index>(std::declval<Config&>()))>;
  if (!kTop) return false;
  return names::field_name<Config, Index>() == "n" || names::field_name<Config, Index>() == "t" ||
         std::is_same_v<Field, Topology>;
}

}  // namespace parameters_detail

// Everything but what the experiment states elsewhere. Members that are absent keep their default.
template <class Config>
void read_parameters(const Place& parameters, Config& config) {
  parameters_detail::read_object(parameters, ParameterDescription<Config>::kType, &config, true);
}

// All members of an aggregate within the parameters.
template <class Config>
void read_members(const Place& place, Config& config) {
  parameters_detail::read_object(place, ParameterDescription<Config>::kType, &config, false);
}

}  // namespace parley::experiment
