// Hashes and encodings leave out the comparator of a map or set. That is sound only while it has its default value.
#pragma once

#include <concepts>
#include <cstring>

#include "protocols/core/reflect/aggregate.hpp"
#include "support/error.hpp"

namespace parley::walk_detail {

template <class Order>
concept IsCheckableOrder = std::is_class_v<Order> && std::is_default_constructible_v<Order> &&
    (std::equality_comparable<Order> || std::has_unique_object_representations_v<Order> || std::is_aggregate_v<Order>);

template <class Order>
bool is_default_order(const Order& order) {
  const Order usual{};
  if constexpr (std::equality_comparable<Order>) {
    return order == usual;
  } else if constexpr (std::has_unique_object_representations_v<Order>) {
    return std::memcmp(&order, &usual, sizeof order) == 0;
  } else {
    return boost::pfr::structure_tie(order) == boost::pfr::structure_tie(usual);
  }
}

template <class Container>
void require_default_order(const Container& container) {
  if constexpr (IsCheckableOrder<typename Container::key_compare>) {
    if (!is_default_order(container.key_comp()))
      throw EnvironmentError(
          "the comparator of a map or set differs from a default-constructed one; keep what varies in the keys");
  }
}

}  // namespace parley::walk_detail
