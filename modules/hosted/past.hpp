// What a kept node's state, durable value or record stands for. It lies behind the fields, where engines copy it but do
// not compare it.
#pragma once

#include "modules/hosted/host.hpp"

namespace parley::hosted {

struct Past {
  Box durable;  // until the start
  std::shared_ptr<History> history;
  // Of the last write. What is saved as bytes may hold any signature that the node had received by then.
  std::shared_ptr<History> writer = {};
};

inline std::size_t padding_before_past(std::size_t slot) {
  return (alignof(Past) - hosted_schema().slots[slot]->size % alignof(Past)) % alignof(Past);
}

template <std::size_t kSlot = value_slot::kState, class Void>
auto* past_of(Void* value) {
  using Same = std::conditional_t<std::is_const_v<Void>, const Past, Past>;
  const std::size_t offset = hosted_schema().slots[kSlot]->size + padding_before_past(kSlot);
  return static_cast<Same*>(reflect::at_offset(nullptr, value, offset).data);
}

template <std::size_t kSlot>
void* create_with_past(const void* source) {
  void* value = create_value(*hosted_schema().slots[kSlot], source, padding_before_past(kSlot) + sizeof(Past));
  std::construct_at(past_of<kSlot>(value), source != nullptr ? *past_of<kSlot>(source) : Past{});
  return value;
}

template <std::size_t kSlot>
void add_past(ProtocolTable& table) {
  reflect::ValueOps& ops = table.values[kSlot];
  ops.create = [] { return create_with_past<kSlot>(nullptr); };
  ops.clone = &create_with_past<kSlot>;
  ops.take = [](void* value) { return create_with_past<kSlot>(value); };
  ops.destroy = [](void* value) {
    std::destroy_at(past_of<kSlot>(value));
    destroy_value(*hosted_schema().slots[kSlot], value, padding_before_past(kSlot) + sizeof(Past));
  };
}

}  // namespace parley::hosted
