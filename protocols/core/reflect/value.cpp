#include "protocols/core/reflect/value.hpp"

#include "protocols/core/codec.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::reflect {

Value::Value(const ValueOps& ops) : ops_(&ops) {
  ops.create == nullptr ? ops.construct(storage_.data()) : own(ops.create());
}

Value::Value(const ValueOps& ops, void* source) : ops_(&ops) {
  if (ops.take == nullptr) {
    std::memcpy(storage_.data(), source, ops.type->size);
  } else {
    own(ops.take(source));
  }
}

Value::Value(const Value& other) : ops_(other.ops_), storage_(other.storage_) {
  if (ops_ != nullptr && ops_->clone != nullptr) own(ops_->clone(other.heap()));
}

namespace {

bool equal_bytes(std::span<const std::uint8_t> a, std::span<const std::uint8_t> b) {
  return a.size() == b.size() && (a.empty() || std::memcmp(a.data(), b.data(), a.size()) == 0);
}

template <class Parts>
bool equal_parts(const Parts& a, const Parts& b) {
  if (a.size() != b.size()) return false;
  for (std::size_t index = 0; index < a.size(); ++index)
    if (!equal_values(a[index], b[index])) return false;
  return true;
}

}  // namespace

bool equal_values(ConstRef a, ConstRef b) {
  const Type& type = *a.type;
  if (type.kind <= Kind::kProcess) return load(a) == load(b);
  if (a.data == b.data) return true;
  if (has_packed_scalars(type)) return equal_bytes(packed_bytes(a), packed_bytes(b));
  if (type.elements != nullptr) return equal_parts(Elements(a), Elements(b));
  switch (type.kind) {
    case Kind::kProcessSet:
      return as<ProcessSet>(a) == as<ProcessSet>(b);
    case Kind::kString:
      return as<std::string>(a) == as<std::string>(b);
    case Kind::kBytes:
      return as<std::vector<std::uint8_t>>(a) == as<std::vector<std::uint8_t>>(b);
    case Kind::kVariant:
      return type.count(a.data) == type.count(b.data) && equal_values(active_alternative(a), active_alternative(b));
    case Kind::kOrdered:
      return type.count(a.data) == type.count(b.data) && bytes_of(a) == bytes_of(b);
    case Kind::kErased:
      return equal_values(as<Value>(a).ref(), as<Value>(b).ref());
    default:
      return equal_parts(Fields(a), Fields(b));
  }
}

}  // namespace parley::reflect
