#include "targets/hosted/values.hpp"

#include <algorithm>
#include <compare>
#include <memory>

#include "protocols/core/codec.hpp"
#include "protocols/core/scratch.hpp"

namespace parley::hosted {
namespace {

using reflect::ConstRef;
using reflect::Kind;
using reflect::Type;
using Blob = std::vector<std::uint8_t>;

constexpr std::uint32_t kWord = 8;
// A variant is its type, its index, and then the alternative.
constexpr std::uint32_t kAlternativeAt = 2 * kWord;

struct Element {
  Box value;
  Box mapped = {};  // in a map
};

// A list, optional, set or map.
struct Container {
  const RuntimeType* type;
  std::vector<Element> elements;
};

struct CodecScratch {
  bool takes_any_order = false;
};

std::array<const Type*, kMostSignedTypes> signed_types{};

bool is_container(const Type& type) {
  return type.kind == Kind::kSequence || type.kind == Kind::kOptional || type.kind == Kind::kOrdered;
}
bool is_flat(const Type& type) {
  return type.kind <= Kind::kProcess || type.kind == Kind::kArray;
}
const RuntimeType& type_at(const void* value) {
  return **static_cast<const RuntimeType* const*>(value);
}
std::vector<Element>& elements_at(void* value) {
  return static_cast<Container*>(value)->elements;
}
const std::vector<Element>& elements_at(const void* value) {
  return static_cast<const Container*>(value)->elements;
}
std::size_t count_elements(const void* value) {
  return elements_at(value).size();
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

void construct(const Type& type, void* place, const void* source, std::size_t alternative = 0) {
  if (is_flat(type))
    return void(source != nullptr ? std::memcpy(place, source, type.size) : std::memset(place, 0, type.size));
  if (type.kind == Kind::kString) return construct_as<std::string>(place, source);
  if (type.kind == Kind::kBytes) return construct_as<Blob>(place, source);
  const auto& own = static_cast<const RuntimeType&>(type);
  if (is_container(type)) return construct_as<Container>(place, source, {&own, {}});
  construct_as(place, nullptr, &own);
  const auto construct_part = [&](std::size_t part, std::uint32_t at) {
    construct(*type.parts[part], static_cast<char*>(place) + at,
              source != nullptr ? static_cast<const char*>(source) + at : nullptr);
  };
  if (type.kind == Kind::kVariant) {
    static_cast<std::uint64_t*>(place)[1] = source != nullptr ? index_at(source) : alternative;
    return construct_part(index_at(place), kAlternativeAt);
  }
  for (std::size_t part = 0; part < type.parts.size(); ++part) construct_part(part, own.own_offsets[part]);
}

// As for_each_part, but without its indirect calls for a struct or container that a schema has declared.
template <class Void, class Visit>
void for_each_own_part(reflect::BasicRef<Void> value, Visit visit) {
  const Type& type = *value.type;
  if (type.offsets == &copy_offsets) {
    for (std::size_t part = 0; part < type.parts.size(); ++part)
      visit(reflect::at_offset(type.parts[part], value.data, type_at(value.data).own_offsets[part]));
  } else if (type.count == &count_elements) {
    for (const Element& element : elements_at(value.data))
      for (const Box* box : {&element.value, &element.mapped})
        if (box->data() != nullptr) visit({box->ref().type, box->data()});
  } else {
    for_each_part(value, visit);
  }
}

void destruct(reflect::Ref value) {
  if (is_flat(*value.type)) return;
  if (value.type->is_leaf()) return with_blob(value, [](auto& blob) { std::destroy_at(&blob); });
  if (is_container(*value.type)) return std::destroy_at(static_cast<Container*>(value.data));
  for_each_own_part(value, [](reflect::Ref part) { destruct(part); });
}

// The canonical codec gives the same bytes, but takes a digest as 32 values. Requests consist largely of those.
void append_encoding(std::string& out, ConstRef value) {
  const Type& type = *value.type;
  if (type.kind == Kind::kArray || type.size == 1)
    return void(out.append(static_cast<const char*>(value.data), type.size));
  if (type.kind <= Kind::kProcess) {
    const std::uint64_t number = load(value);
    return append_number(out, type.is_signed ? (number << 1) ^ (0 - (number >> 63)) : number);
  }
  if (type.is_leaf())
    return with_blob(value, [&](const auto& blob) {
      append_blob(out, {reinterpret_cast<const char*>(blob.data()), blob.size()});
    });
  if (type.count != nullptr) append_number(out, type.count(value.data));
  for_each_own_part(value, [&](ConstRef part) { append_encoding(out, part); });
}

// As Python and C++ order their own values: by number, and otherwise lexicographically.
std::strong_ordering compare(ConstRef a, ConstRef b) {
  const Type& type = *a.type;
  if (type.is_signed) return static_cast<std::int64_t>(load(a)) <=> static_cast<std::int64_t>(load(b));
  if (type.kind <= Kind::kProcess) return load(a) <=> load(b);
  if (type.kind == Kind::kArray) return std::memcmp(a.data, b.data, type.size) <=> 0;
  if (type.kind == Kind::kString) return reflect::as<std::string>(a) <=> reflect::as<std::string>(b);
  if (type.kind == Kind::kBytes) return reflect::as<Blob>(a) <=> reflect::as<Blob>(b);
  if (type.kind == Kind::kVariant && index_at(a.data) != index_at(b.data)) return index_at(a.data) <=> index_at(b.data);
  std::vector<ConstRef> left;
  std::vector<ConstRef> right;
  for_each_part(a, [&](ConstRef part) { left.push_back(part); });
  for_each_part(b, [&](ConstRef part) { right.push_back(part); });
  return std::lexicographical_compare_three_way(left.begin(), left.end(), right.begin(), right.end(), compare);
}

// Returns whether the key is new, and in order.
bool insert_entry(std::vector<Element>& entries, Element entry, reflect::WriteEntry fill) {
  fill(entry.value.data(), entry.mapped.data());
  const auto order = [&](const Element& other) { return compare(other.value.view(), entry.value.view()); };
  const auto is_less = [&](const Element& other) { return std::is_lt(order(other)); };
  const bool is_last = entries.empty() || is_less(entries.back());
  const auto place = is_last ? entries.end() : std::ranges::partition_point(entries, is_less);
  if (!is_last && std::is_eq(order(*place))) return false;
  entries.insert(place, std::move(entry));
  return is_last || thread_scratch<CodecScratch>().takes_any_order;
}

void describe_entries(Type& type) {
  type.read_entries = [](const void* value, reflect::ReadEntry visit) {
    for (const Element& entry : elements_at(value)) visit(entry.value.data(), entry.mapped.data());
  };
  type.rewrite_entries = [](void* value, reflect::WriteEntry visit) {
    for (Element& entry : std::exchange(elements_at(value), {}))
      insert_entry(elements_at(value), std::move(entry), visit);
  };
  type.insert = [](void* value, reflect::WriteEntry fill) {
    const auto parts = type_at(value).parts;
    return insert_entry(elements_at(value), {Box(*parts[0]), parts.size() > 1 ? Box(*parts[1]) : Box()}, fill);
  };
}

void describe_container(Type& type) {
  type.size = sizeof(Container);
  type.count = &count_elements;
  type.reset = [](void* value, std::size_t count) {
    for (elements_at(value).clear(); count > 0; --count) append_element(value);
  };
  if (type.kind != Kind::kOptional)
    type.erase = [](void* value, std::size_t index) {
      elements_at(value).erase(elements_at(value).begin() + static_cast<std::ptrdiff_t>(index));
    };
  if (type.kind == Kind::kOrdered) return describe_entries(type);
  type.elements = [](const void* value) -> const void* { return elements_at(value)[0].value.data(); };
  type.mutable_elements = [](void* value) { return elements_at(value)[0].value.data(); };
  type.element_at = [](const void* value, std::size_t at) -> const void* {
    return elements_at(value)[at].value.data();
  };
  type.mutable_element_at = [](void* value, std::size_t at) { return elements_at(value)[at].value.data(); };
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

void describe_fields(RuntimeType& type) {
  type.size = kWord;
  for (const Type* part : type.parts) {
    type.own_offsets.push_back(static_cast<std::uint32_t>(type.size));
    type.size += padded_size(part);
  }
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
  void* value = std::allocator<char>().allocate(type.size + spare);
  construct(type, value, source);
  return value;
}

void destroy_value(const Type& type, void* value, std::size_t spare) {
  destruct({&type, value});
  std::allocator<char>().deallocate(static_cast<char*>(value), type.size + spare);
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

void* append_element(void* list) {
  return elements_at(list).emplace_back(Element{Box(*type_at(list).parts[0])}).value.data();
}

void clear_elements(void* list) {
  elements_at(list).clear();
}

void append_number(std::string& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
  out += static_cast<char>(number);
}

void append_blob(std::string& out, std::string_view blob) {
  append_number(out, blob.size());
  out += blob;
}

std::string encoding_of(ConstRef value) {
  std::string out;
  append_encoding(out, value);
  return out;
}

std::optional<Box> value_from(const Type& type, std::string_view bytes) {
  const std::string versioned = std::string(1, char{kCodecVersion}).append(bytes);
  Box value(type);
  bool& takes_any_order = thread_scratch<CodecScratch>().takes_any_order = true;
  const CodecReject reject = decode_into(value.ref(), std::as_bytes(std::span(versioned)), {.max_bytes = SIZE_MAX});
  takes_any_order = false;
  return reject == CodecReject::kNone ? std::optional(std::move(value)) : std::nullopt;
}

const Type* TypeStore::add(Kind kind, std::string_view name, std::vector<const Type*> parts,
                           std::vector<std::string_view> names) {
  RuntimeType& type = types_.emplace_back();
  if (kind == Kind::kSigned) {
    type.statement = parts[0]->name;
    parts.push_back(&reflect::Description<ProcessId>::kType);
    parts.push_back(&reflect::Description<Blob>::kType);
    describe_signed(type, signed_count_++);
  }
  type.kind = kind;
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
