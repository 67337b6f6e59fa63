// Run-time descriptions of walkable types. Decoding, printing, renaming, mutation and enumeration interpret them, so
// each is compiled once for all protocols. describe.hpp derives a description from a C++ type.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <typeinfo>

#include "support/function_ref.hpp"

namespace parley::reflect {

// Logs store these numbers (net/tcp/layout.hpp), so a new kind goes at the end.
enum class Kind : std::uint8_t {
  kBool,
  kInteger,
  kEnum,
  kProcess,
  kProcessSet,
  kString,
  kBytes,       // the last kind without parts
  kSequence,    // parts: the element
  kArray,       // parts: the element
  kPerProcess,  // parts: the element
  kOptional,    // parts: the value
  kVariant,     // parts: the alternatives
  kOrdered,     // parts: the key and, for a map, the mapped type
  kPair,        // parts: those of a pair or tuple
  kStruct,      // parts: the fields
  kSigned,      // parts: statement, signer, signature
  kErased,      // a reflect::Value, which carries its own description
};

inline constexpr std::size_t kMaxFields = 200;  // the most that Boost.PFR supports

// Callbacks for an entry of a map or set; `mapped` is null for a set.
using ReadEntry = FunctionRef<void(const void* key, const void* mapped)>;
using WriteEntry = FunctionRef<void(void* key, void* mapped)>;

// What identifies a field of a Protobuf message, wherever it stands in the file.
struct FieldTag {
  std::uint32_t number = 0;  // 0: a oneof, or its alternative that no field is set
  bool is_floating = false;  // it is described as the integer with the same bits
  std::string_view name;
};

// Each kind has only the accessors that it needs; the others are null.
struct Type {
  Kind kind = Kind::kStruct;
  bool is_signed = false;
  bool is_added = false;         // kOptional: an Added<T>
  bool may_lack_values = false;  // kEnum: it may have enumerators beyond `values` (names.hpp)
  std::uint8_t slot = 0;         // kErased: which of a protocol's types it holds
  std::uint16_t alignment = 1;
  std::size_t size = 0;             // sizeof
  std::size_t capacity = SIZE_MAX;  // the length of an array, the bound of a static_vector
  std::string_view name;            // without namespace and template arguments
  std::string_view statement;       // kSigned: the qualified name of the statement's type
  std::span<const Type* const> parts;
  std::span<const std::string_view> names;             // of fields or enumerators
  std::span<const std::uint64_t> values;               // of those enumerators, ascending
  std::span<const FieldTag> tags;                      // of the parts of a Protobuf message or oneof
  const std::type_info* statement_identity = nullptr;  // kSigned
  const Type* digested = nullptr;                      // of a DigestOf<T>: T

  // The byte offset of each part; for a variant, of the active alternative.
  void (*offsets)(const void*, std::uint32_t* out) = nullptr;
  // The number of elements (an optional has 0 or 1); for a variant, the index of the active alternative.
  std::size_t (*count)(const void*) = nullptr;
  // Makes count() equal `count`, with default elements. Maps and sets accept only 0.
  void (*reset)(void*, std::size_t count) = nullptr;
  // The first of the elements. REQUIRES: count() > 0.
  const void* (*elements)(const void*) = nullptr;
  void* (*mutable_elements)(void*) = nullptr;
  // Null if the elements are contiguous. A struct or variant without `offsets` has these instead.
  const void* (*element_at)(const void*, std::size_t index) = nullptr;
  void* (*mutable_element_at)(void*, std::size_t index) = nullptr;
  void (*erase)(void*, std::size_t index) = nullptr;
  void (*swap)(void*, std::size_t, std::size_t) = nullptr;
  void (*read_entries)(const void*, ReadEntry) = nullptr;
  // Keys may change: the entries are sorted again.
  void (*rewrite_entries)(void*, WriteEntry) = nullptr;
  // Inserts the entry that `fill` writes. Returns whether its key is greater than all earlier keys.
  bool (*insert)(void*, WriteEntry fill) = nullptr;
  // A class with a list of fields: their offsets, and a mask of `size` bytes that is 0 wherever there may be padding.
  void (*data_bytes)(std::byte* mask, std::uint32_t* offsets) = nullptr;
  // kSigned: lends a default value to `use`.
  void (*with_temporary)(FunctionRef<void(void*)> use) = nullptr;

  constexpr bool is_leaf() const { return kind <= Kind::kBytes; }

  // An integer, or an enumeration without enumerators, such as std::byte: every value that fits is valid.
  constexpr bool is_number() const { return kind == Kind::kInteger || (kind == Kind::kEnum && values.empty()); }

  // The index in `values` and `names`; their size if no enumerator has that value.
  constexpr std::size_t enumerator_index(std::uint64_t value) const {
    std::size_t index = 0;
    while (index < values.size() && values[index] != value) ++index;
    return index;
  }
  // Empty if no enumerator has that value.
  constexpr std::string_view enumerator_name(std::uint64_t value) const {
    const std::size_t index = enumerator_index(value);
    return index < values.size() ? names[index] : std::string_view();
  }
};

// A value with its description.
template <class Void>
struct BasicRef {
  const Type* type;
  Void* data;
};
using Ref = BasicRef<void>;
using ConstRef = BasicRef<const void>;

inline ConstRef to_const(Ref value) {
  return {value.type, value.data};
}

}  // namespace parley::reflect
