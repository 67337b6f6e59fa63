// An owning value whose type is known only at run time. Small trivially copyable values need no allocation.
#pragma once

#include <array>
#include <cstddef>
#include <cstring>
#include <typeinfo>
#include <utility>
#include <vector>

#include "protocols/core/reflect/type.hpp"
#include "support/check.hpp"

namespace parley {
struct ProtocolTable;
}

namespace parley::reflect {

inline constexpr std::size_t kInlineBytes = 40;

struct ValueOps {
  const Type* type = nullptr;
  const std::type_info* identity = nullptr;
  const ProtocolTable* protocol = nullptr;
  void (*encode)(const void*, std::vector<std::byte>&) = nullptr;
  // For inline values, else null.
  void (*construct)(void* at) = nullptr;
  // For values on the heap, else null.
  void* (*create)() = nullptr;
  void* (*clone)(const void*) = nullptr;
  void* (*take)(void*) = nullptr;
  void (*destroy)(void*) = nullptr;
};

class Value {
 public:
  // Holds nothing; it can only be copied, assigned to or destroyed.
  Value() = default;
  // The type's default value.
  explicit Value(const ValueOps& ops);
  // Moves from `source`, which has that type.
  Value(const ValueOps& ops, void* source);
  Value(const Value& other);
  Value(Value&& other) noexcept : ops_(std::exchange(other.ops_, nullptr)), storage_(other.storage_) {}
  Value& operator=(const Value& other) { return *this = Value(other); }
  Value& operator=(Value&& other) noexcept {
    if (this == &other) return *this;
    release();
    ops_ = std::exchange(other.ops_, nullptr);
    storage_ = other.storage_;
    return *this;
  }
  ~Value() { release(); }

  const ValueOps& ops() const {
    check(ops_ != nullptr, "an erased value is used before it has a type");
    return *ops_;
  }
  void* data() { return ops().destroy == nullptr ? storage_.data() : heap(); }
  const void* data() const { return ops().destroy == nullptr ? static_cast<const void*>(storage_.data()) : heap(); }
  std::size_t heap_bytes() const { return ops().destroy == nullptr ? 0 : ops().type->size; }
  Ref ref() { return {ops().type, data()}; }
  ConstRef ref() const { return {ops().type, data()}; }

  // REQUIRES: it holds a T.
  template <class T>
  T& as() {
    return *static_cast<T*>(data());
  }
  template <class T>
  const T& as() const {
    return *static_cast<const T*>(data());
  }

 private:
  void* heap() const {
    void* pointer = nullptr;
    std::memcpy(&pointer, storage_.data(), sizeof pointer);
    return pointer;
  }
  void own(void* pointer) { std::memcpy(storage_.data(), &pointer, sizeof pointer); }
  void release() {
    if (ops_ != nullptr && ops_->destroy != nullptr) ops_->destroy(heap());
  }

  const ValueOps* ops_ = nullptr;
  alignas(void*) std::array<std::byte, kInlineBytes> storage_{};
};

// REQUIRES: both have the same type.
bool equal_values(ConstRef a, ConstRef b);

}  // namespace parley::reflect
