#include "modules/hosted/values.hpp"

#include <algorithm>
#include <memory>

#include "modules/hosted/parts.hpp"

namespace parley::hosted {
namespace {

using reflect::ConstRef;
using reflect::Kind;
using reflect::Type;
using Blob = std::vector<std::uint8_t>;

constexpr std::uint32_t kWord = 8;
// A variant is its type, its index, and then the alternative.
constexpr std::uint32_t kAlternativeAt = 2 * kWord;

std::array<const Type*, kMostSignedTypes> signed_types{};

bool is_flat(const Type& type) {
  return type.kind <= Kind::kProcess || type.kind == Kind::kArray;
}
const RuntimeType& type_at(const void* value) {
  return **static_cast<const RuntimeType* const*>(value);
}
void copy_offsets(const void* value, std::uint32_t* out) {
  std::ranges::copy(type_at(value).own_offsets, out);
}
std::size_t index_at(const void* variant) {
  return static_cast<const std::uint64_t*>(variant)[1];
}

template <class T>
void construct_as(void* place, const void* source, const T& fallback = {}) {
  std::construct_at(static_cast<T*>(place), source != nullptr ? *static_cast<const T*>(source) : fallback);
}

void construct(const Type& type, void* place, const void* source, std::size_t alternative = 0);

void construct_owner(const Type& type, void* place, const void* source) {
  if (is_container(type)) return construct_as<Container>(place, source, {static_cast<const RuntimeType*>(&type), {}});
  type.kind == Kind::kBytes ? construct_as<Blob>(place, source) : construct(type, place, source);
}

void construct(const Type& type, void* place, const void* source, std::size_t alternative) {
  const auto source_at = [&](std::uint32_t at) {
    return source != nullptr ? static_cast<const char*>(source) + at : nullptr;
  };
  if (is_flat(type))
    return void(source != nullptr ? std::memcpy(place, source, type.size) : std::memset(place, 0, type.size));
  if (type.kind == Kind::kString) return construct_as<std::string>(place, source);
  if (type.kind == Kind::kBytes || is_container(type)) return construct_owner(type, place, source);
  const auto& own = static_cast<const RuntimeType&>(type);
  if (type.kind == Kind::kVariant) {
    construct_as(place, nullptr, &own);
    static_cast<std::uint64_t*>(place)[1] = source != nullptr ? index_at(source) : alternative;
    return construct(*type.parts[index_at(place)], static_cast<char*>(place) + kAlternativeAt,
                     source_at(kAlternativeAt));
  }
  std::memcpy(place, source != nullptr ? source : own.blank.data(), type.size);
  for (const auto& [at, part] : own.owners) construct_owner(*part, static_cast<char*>(place) + at, source_at(at));
}

// Of a variant or a value with fields: the parts that may own memory.
template <class Void, class Visit>
void for_each_owner(reflect::BasicRef<Void> value, const Visit& visit) {
  if (value.type->kind == Kind::kVariant)
    return visit(reflect::at_offset(value.type->parts[index_at(value.data)], value.data, kAlternativeAt));
  for (const auto& [at, part] : static_cast<const RuntimeType*>(value.type)->owners)
    visit(reflect::at_offset(part, value.data, at));
}

void destruct(reflect::Ref value) {
  if (is_flat(*value.type)) return;
  if (value.type->is_leaf()) return with_blob(value, [](auto& blob) { std::destroy_at(&blob); });
  if (is_container(*value.type)) return std::destroy_at(static_cast<Container*>(value.data));
  for_each_owner(value, [](reflect::Ref part) { destruct(part); });
}

Hash128 chain_value(Hash128 chain, ConstRef value) {
  const Type& type = *value.type;
  if (type.kind <= Kind::kProcess) return chained(chain, load(value), load(value));
  if (type.kind == Kind::kArray) return hash_of_bytes(chain, {static_cast<const char*>(value.data), type.size});
  if (type.is_leaf()) {
    with_blob(value, [&](const auto& blob) {
      chain = hash_of_bytes(chain, {reinterpret_cast<const char*>(blob.data()), blob.size()});
    });
    return chain;
  }
  if (is_described_container(type)) {
    const Hash128 elements = static_cast<const Container*>(value.data)->list.hash();
    return chained(chain, elements.low, elements.high);
  }
  const auto chain_part = [&](ConstRef part) { chain = chain_value(chain, part); };
  if (has_described_fields(type)) {
    for (const std::uint32_t at : static_cast<const RuntimeType&>(type).words) {
      std::uint64_t word = 0;
      std::memcpy(&word, static_cast<const char*>(value.data) + at, kWord);
      chain = chained(chain, word, word);
    }
    return for_each_owner(value, chain_part), chain;
  }
  if (type.count != nullptr) chain = chained(chain, type.count(value.data), type.count(value.data));
  return for_each_part(value, chain_part), chain;
}

std::size_t padded_size(const Type* type) {
  return (type->size + kWord - 1) / kWord * kWord;
}

void describe_variant(Type& type) {
  for (const Type* part : type.parts) type.size = std::max(type.size, kAlternativeAt + padded_size(part));
  type.count = &index_at;
  type.offsets = [](const void*, std::uint32_t* out) { *out = kAlternativeAt; };
  type.reset = [](void* value, std::size_t index) {
    const Type& own = type_at(value);
    destruct({&own, value});
    construct(own, value, nullptr, index);
  };
}

void append_field(RuntimeType& type, const Type& part) {
  const auto first = static_cast<std::uint32_t>(type.size);
  type.own_offsets.push_back(first);
  type.size += padded_size(&part);
  type.blank.resize(type.size);
  if (has_described_fields(part)) {
    const auto& nested = static_cast<const RuntimeType&>(part);
    std::ranges::copy(nested.blank, &type.blank[first]);
    for (const std::uint32_t at : nested.words) type.words.push_back(first + at);
    for (const auto& [at, owner] : nested.owners) type.owners.push_back({first + at, owner});
  } else if (is_flat(part)) {
    for (std::uint32_t at = first; at < type.size; at += kWord) type.words.push_back(at);
  } else {
    type.owners.push_back({first, &part});
  }
}

void describe_fields(RuntimeType& type) {
  type.blank.resize(type.size = kWord);
  const auto address = reinterpret_cast<std::uintptr_t>(&type);
  std::memcpy(type.blank.data(), &address, sizeof address);
  for (const Type* part : type.parts) append_field(type, *part);
  type.offsets = &copy_offsets;
}

[[gnu::noinline]] void lend_temporary(std::size_t slot, FunctionRef<void(void*)> use) {
  use(Box(*signed_types[slot]).data());
}

// with_temporary is given no value from which to learn its type.
template <std::size_t kSlot = 0>
void describe_signed(Type& type, std::size_t slot) {
  if constexpr (kSlot < kMostSignedTypes) {
    if (slot != kSlot) return describe_signed<kSlot + 1>(type, slot);
    signed_types[kSlot] = &type;
    type.statement_identity = &typeid(std::integral_constant<std::size_t, kSlot>);
    type.with_temporary = [](FunctionRef<void(void*)> use) { lend_temporary(kSlot, use); };
  }
}

}  // namespace

Box::Box(const Type& type, const void* source) : type_(&type), data_(create_value(type, source)) {}

Box::Box(const Box& other)
    : type_(other.type_), data_(other.data_ != nullptr ? create_value(*type_, other.data_) : nullptr) {}

Box::~Box() {
  if (data_ != nullptr) destroy_value(*type_, data_);
}

void* create_value(const Type& type, const void* source, std::size_t spare) {
  void* value = take_block(type.size + spare);
  construct(type, value, source);
  return value;
}

void destroy_value(const Type& type, void* value, std::size_t spare) {
  destruct({&type, value});
  give_block(value, type.size + spare);
}

void assign_value(reflect::Ref target, const void* source) {
  destruct(target);
  try {
    construct(*target.type, target.data, source);
  } catch (const std::bad_alloc&) {
    construct(*target.type, target.data, nullptr);  // which allocates nothing
    throw;
  }
}

bool has_described_fields(const Type& type) {
  return type.offsets == &copy_offsets;
}

void freeze_value(reflect::Ref value) {
  if (value.type->is_leaf() || is_flat(*value.type)) return;
  if (is_container(*value.type)) return static_cast<Container*>(value.data)->list.freeze();
  for_each_owner(value, [](reflect::Ref part) { freeze_value(part); });
}

Hash128 hash_of(ConstRef value) {
  const auto type = reinterpret_cast<std::uintptr_t>(value.type);
  return chain_value(chained({}, type, type), value);
}

Hash128 hash_of_bytes(Hash128 chain, std::string_view bytes) {
  chain = chained(chain, bytes.size(), bytes.size());
  for (std::size_t at = 0; at < bytes.size(); at += kWord) {
    std::uint64_t word = 0;
    bytes.size() - at >= kWord ? std::memcpy(&word, &bytes[at], kWord)
                               : std::memcpy(&word, &bytes[at], bytes.size() - at);
    chain = chained(chain, word, word);
  }
  return chain;
}

const Type* TypeStore::add_leaf(const Type& like, std::vector<std::string_view> words) {
  RuntimeType& type = types_.emplace_back();
  static_cast<Type&>(type) = like;
  type.names = type.own_names = std::move(words);
  return &type;
}

RuntimeType* TypeStore::add(Kind kind, std::string_view name, std::vector<const Type*> parts,
                            std::vector<std::string_view> names) {
  RuntimeType& type = types_.emplace_back();
  if (kind == Kind::kSigned) {
    type.statement = parts[0]->name;
    parts.push_back(&reflect::Description<ProcessId>::kType);
    parts.push_back(&reflect::Description<Blob>::kType);
    describe_signed(type, signed_count_++);
  }
  type.kind = kind;
  type.kinds = 1U << static_cast<unsigned>(kind);
  for (const Type* part : parts)
    type.kinds |= part->is_leaf() || is_flat(*part) ? 1U << static_cast<unsigned>(part->kind)
                                                    : static_cast<const RuntimeType*>(part)->kinds;
  type.name = name;
  type.alignment = kWord;
  type.parts = type.own_parts = std::move(parts);
  type.names = type.own_names = std::move(names);
  if (kind == Kind::kEnum) {
    for (std::size_t value = 0; value < type.names.size(); ++value) type.own_values.push_back(value);
    type.values = type.own_values;
    type.size = sizeof(std::uint32_t);
  } else if (kind == Kind::kVariant) {
    describe_variant(type);
  } else {
    is_container(type) ? describe_container(type) : describe_fields(type);
  }
  return &type;
}

}  // namespace parley::hosted
