// Describes a protocol's Config or a study's Parameters, so that one compiled reader (parameters.hpp) serves all.
// Unlike states and messages, they may hold floating-point numbers, any list type and a topology.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <type_traits>

#include "protocols/core/reflect/describe.hpp"
#include "protocols/core/topology.hpp"

namespace parley::experiment {

struct ParameterType {
  enum class Kind : std::uint8_t { kLeaf, kReal, kObject, kList, kTopology };

  Kind kind = Kind::kLeaf;
  const reflect::Type* leaf = nullptr;
  double max = 0;           // of a real
  double unit_seconds = 0;  // of a duration
  void (*set_real)(void*, double) = nullptr;
  std::span<const ParameterType* const> parts;  // an object's members, a list's element
  std::span<const std::string_view> names;
  void (*offsets)(const void*, std::uint32_t* out) = nullptr;
  void (*reset)(void*) = nullptr;
  void (*append)(void*, FunctionRef<void(void*)> fill) = nullptr;
};

template <class T>
struct ParameterDescription {
  static const ParameterType kType;
};

namespace parameters_detail {

template <class... T>
inline constexpr std::array<const ParameterType*, sizeof...(T)> kParts{&ParameterDescription<T>::kType...};

template <class T, std::size_t... Index>
constexpr void describe_object(ParameterType& type, std::index_sequence<Index...>) {
  type.kind = ParameterType::Kind::kObject;
  type.reset = [](void* value) { *static_cast<T*>(value) = T(); };
  if constexpr (sizeof...(Index) > 0) {
    type.parts = kParts<boost::pfr::tuple_element_t<Index, T>...>;
    type.names = reflect::kFieldNames<T>;
    type.offsets = &reflect::detail::Access<T>::fields;
  }
}

template <class T>
constexpr ParameterType describe() {
  ParameterType type;
  if constexpr (walk_detail::kIsScalar<T> || ChronoDuration<T> || std::is_same_v<T, ProcessId> ||
                std::is_same_v<T, std::string>) {
    type.leaf = &reflect::Description<T>::kType;
    if constexpr (ChronoDuration<T>) type.unit_seconds = double{T::period::num} / double{T::period::den};
  } else if constexpr (std::is_same_v<T, Ticks>) {
    type.leaf = &reflect::Description<decltype(Ticks::count)>::kType;
  } else if constexpr (std::is_same_v<T, Topology>) {
    type.kind = ParameterType::Kind::kTopology;
  } else if constexpr (std::is_floating_point_v<T>) {
    type.kind = ParameterType::Kind::kReal;
    type.max = std::numeric_limits<std::conditional_t<std::is_same_v<T, float>, float, double>>::max();
    type.set_real = [](void* value, double real) { *static_cast<T*>(value) = static_cast<T>(real); };
  } else if constexpr (std::is_aggregate_v<T> && (std::is_empty_v<T> || !walk_detail::HasBase<T>)) {
    describe_object<T>(type, std::make_index_sequence<reflect::field_count<T>()>{});
  } else if constexpr (!requires(T & list) { list.push_back(std::declval<typename T::value_type>()); }) {
    static_assert(std::is_void_v<T>,
                  "Parley: a Config holds numbers, enums, strings, durations, vectors and plain aggregates; it has no "
                  "base, constructor or private member");
  } else {
    type.kind = ParameterType::Kind::kList;
    type.parts = kParts<typename T::value_type>;
    type.reset = [](void* value) { static_cast<T*>(value)->clear(); };
    type.append = [](void* value, FunctionRef<void(void*)> fill) {
      typename T::value_type element{};
      fill(&element);
      static_cast<T*>(value)->push_back(std::move(element));
    };
  }
  return type;
}

}  // namespace parameters_detail

template <class T>
constinit const ParameterType ParameterDescription<T>::kType = parameters_detail::describe<T>();

}  // namespace parley::experiment
