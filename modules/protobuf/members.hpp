// Reaches the fields of a generated Protobuf message in place, through its reflection, as the accessors of a
// reflect::Type must.
//
// An accessor is given nothing but an address. A list, map, optional field or oneof has none that would tell its
// message, so it is passed as a handle: the address of the message, with the member's number in the unused upper bits.
#pragma once

#include <algorithm>
#include <bit>
#include <cstring>
#include <deque>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <google/protobuf/unknown_field_set.h>
#include <memory>
#include <vector>

#include "protocols/core/reflect/access.hpp"
#include "protocols/core/reflect/describe.hpp"
#include "support/error.hpp"

namespace parley::protobuf_detail {

using Field = google::protobuf::FieldDescriptor;
using Message = google::protobuf::Message;

// A field or a oneof.
struct Member {
  const Field* field = nullptr;  // of a oneof: its first
  const reflect::Type* value_type = nullptr;
  std::size_t offset = 0;                 // of a number that is not repeated
  std::uintptr_t number = 0;              // its index in members(); 0 unless it is passed as a handle
  std::vector<const Member*> parts = {};  // the fields of a oneof; the key and the value of a map
};

// Written only while a program or module is loaded.
inline std::deque<Member>& members() {
  static const auto all = std::make_unique<std::deque<Member>>(1);
  return *all;
}

inline constexpr int kAddressBits = 48;  // of user space on x86-64 and AArch64

inline Message& message_at(std::uintptr_t address) {
  return *std::bit_cast<Message*>(address & ((std::uintptr_t{1} << kAddressBits) - 1));
}
inline Message& message_at(const void* address) {
  return message_at(std::bit_cast<std::uintptr_t>(address));
}

struct Handle {
  Message& message;
  const Member& member;
  const Field* field = member.field;
  const google::protobuf::Reflection& reflection = *message.GetReflection();

  explicit Handle(const void* packed)
      : message(message_at(packed)), member(members()[std::bit_cast<std::uintptr_t>(packed) >> kAddressBits]) {}
};

inline void* handle_of(const Message& message, const Member& member) {
  return std::bit_cast<void*>(std::bit_cast<std::uintptr_t>(&message) | member.number << kAddressBits);
}

// Sets a number, or appends one if the field is repeated. A floating-point number is given by its bits.
inline void put_number(Message& message, const Field* field, std::int64_t bits) {
  using Reflection = google::protobuf::Reflection;
  const auto put = [&](auto set, auto add, auto value) {
    (message.GetReflection()->*(field->is_repeated() ? add : set))(&message, field, value);
  };
  const auto narrow = static_cast<std::int32_t>(bits);
  switch (field->cpp_type()) {
    case Field::CPPTYPE_INT32:
      return put(&Reflection::SetInt32, &Reflection::AddInt32, narrow);
    case Field::CPPTYPE_UINT32:
      return put(&Reflection::SetUInt32, &Reflection::AddUInt32, static_cast<std::uint32_t>(bits));
    case Field::CPPTYPE_INT64:
      return put(&Reflection::SetInt64, &Reflection::AddInt64, bits);
    case Field::CPPTYPE_UINT64:
      return put(&Reflection::SetUInt64, &Reflection::AddUInt64, static_cast<std::uint64_t>(bits));
    case Field::CPPTYPE_FLOAT:
      return put(&Reflection::SetFloat, &Reflection::AddFloat, std::bit_cast<float>(narrow));
    case Field::CPPTYPE_DOUBLE:
      return put(&Reflection::SetDouble, &Reflection::AddDouble, std::bit_cast<double>(bits));
    case Field::CPPTYPE_BOOL:
      return put(&Reflection::SetBool, &Reflection::AddBool, bits != 0);
    default:
      return put(&Reflection::SetEnumValue, &Reflection::AddEnumValue, narrow);
  }
}

inline std::int64_t first_value(const Field* field) {
  return field->enum_type() == nullptr ? 0 : field->enum_type()->value(0)->number();
}

// Sets a field to its first value, or appends that.
inline void put_default(Message& message, const Field* field) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  if (field->cpp_type() == Field::CPPTYPE_MESSAGE) {
    field->is_repeated() ? reflection.AddMessage(&message, field) : reflection.MutableMessage(&message, field);
  } else if (field->cpp_type() != Field::CPPTYPE_STRING) {
    put_number(message, field, first_value(field));
  } else if (field->is_repeated()) {
    reflection.AddString(&message, field, "");
  } else {
    reflection.SetString(&message, field, std::string());
  }
}

// The value of a field that is not repeated.
inline const void* value_of(const Message& message, const Member& member) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  if (member.field->cpp_type() == Field::CPPTYPE_MESSAGE) return &reflection.GetMessage(message, member.field);
  if (member.field->cpp_type() != Field::CPPTYPE_STRING) return reinterpret_cast<const char*>(&message) + member.offset;
  std::string scratch;
  const std::string& text = reflection.GetStringReference(message, member.field, &scratch);
  check(&text != &scratch, "a Protobuf string is not stored as a std::string");
  return &text;
}

// The field is set first: an unset string is shared with other messages, and a number may have a bit of presence.
inline void* mutable_value_of(Message& message, const Member& member) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  if (member.field->cpp_type() == Field::CPPTYPE_MESSAGE) return reflection.MutableMessage(&message, member.field);
  if (member.field->cpp_type() != Field::CPPTYPE_STRING) {
    const reflect::ConstRef number{member.value_type, value_of(message, member)};
    const std::uint64_t kept = number.type->is_leaf() ? reflect::load(number) : 0;
    put_number(message, member.field,
               number.type->is_leaf() ? static_cast<std::int64_t>(kept) : first_value(member.field));
  } else if (static_cast<const std::string*>(value_of(message, member))->empty()) {
    reflection.SetString(&message, member.field, std::string());
  }
  // Reflection gives a string's address only as a constant. It is the message's own now.
  return const_cast<void*>(value_of(message, member));  // NOLINT(cppcoreguidelines-pro-type-const-cast)
}

inline void describe_optional(reflect::Type& type) {
  type.kind = reflect::Kind::kOptional;
  type.count = [](const void* packed) -> std::size_t {
    const Handle at(packed);
    return at.reflection.HasField(at.message, at.field) ? 1 : 0;
  };
  type.reset = [](void* packed, std::size_t count) {
    const Handle at(packed);
    at.reflection.ClearField(&at.message, at.field);
    if (count > 0) put_default(at.message, at.field);
  };
  type.elements = [](const void* packed) { return value_of(message_at(packed), Handle(packed).member); };
  type.mutable_elements = [](void* packed) { return mutable_value_of(message_at(packed), Handle(packed).member); };
}

// Alternative 0 is that no field is set.
inline void describe_oneof(reflect::Type& type) {
  type.kind = reflect::Kind::kVariant;
  type.count = [](const void* packed) -> std::size_t {
    const Handle at(packed);
    const Field* set = at.reflection.GetOneofFieldDescriptor(at.message, at.field->containing_oneof());
    return set == nullptr ? 0 : static_cast<std::size_t>(set->index_in_oneof()) + 1;
  };
  type.reset = [](void* packed, std::size_t index) {
    const Handle at(packed);
    at.reflection.ClearOneof(&at.message, at.field->containing_oneof());
    if (index > 0) put_default(at.message, at.member.parts[index - 1]->field);
  };
  type.element_at = [](const void* packed, std::size_t index) {
    return index == 0 ? packed : value_of(message_at(packed), *Handle(packed).member.parts[index - 1]);
  };
  type.mutable_element_at = [](void* packed, std::size_t index) {
    return index == 0 ? packed : mutable_value_of(message_at(packed), *Handle(packed).member.parts[index - 1]);
  };
}

// Only the deprecated accessors give the address of an element.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
inline void* element_of(const void* packed, std::size_t index) {
  const Handle at(packed);
  const auto place = static_cast<int>(index);
  const auto number = [&]<class T>(T) -> void* {
    return at.reflection.MutableRepeatedField<T>(&at.message, at.field)->Mutable(place);
  };
  switch (at.field->cpp_type()) {
    case Field::CPPTYPE_MESSAGE:
      return at.reflection.MutableRepeatedMessage(&at.message, at.field, place);
    case Field::CPPTYPE_STRING:
      return at.reflection.MutableRepeatedPtrField<std::string>(&at.message, at.field)->Mutable(place);
    case Field::CPPTYPE_UINT32:
      return number(std::uint32_t{});
    case Field::CPPTYPE_INT64:
      return number(std::int64_t{});
    case Field::CPPTYPE_UINT64:
      return number(std::uint64_t{});
    case Field::CPPTYPE_FLOAT:
      return number(float{});
    case Field::CPPTYPE_DOUBLE:
      return number(double{});
    case Field::CPPTYPE_BOOL:
      return number(bool{});
    default:
      return number(std::int32_t{});
  }
}
#pragma GCC diagnostic pop

inline int size_of(const Handle& at) {
  return at.reflection.FieldSize(at.message, at.field);
}

inline void remove_element(const Handle& at, int index) {
  for (; index + 1 < size_of(at); ++index) at.reflection.SwapElements(&at.message, at.field, index, index + 1);
  at.reflection.RemoveLast(&at.message, at.field);
}

inline void describe_list(reflect::Type& type) {
  type.kind = reflect::Kind::kSequence;
  type.count = [](const void* packed) { return static_cast<std::size_t>(size_of(Handle(packed))); };
  type.reset = [](void* packed, std::size_t count) {
    const Handle at(packed);
    at.reflection.ClearField(&at.message, at.field);
    while (count-- > 0) put_default(at.message, at.field);
  };
  type.erase = [](void* packed, std::size_t index) { remove_element(Handle(packed), static_cast<int>(index)); };
  type.elements = [](const void* packed) -> const void* { return element_of(packed, 0); };
  type.mutable_elements = [](void* packed) { return element_of(packed, 0); };
  type.element_at = [](const void* packed, std::size_t index) -> const void* { return element_of(packed, index); };
  type.mutable_element_at = [](void* packed, std::size_t index) { return element_of(packed, index); };
}

// Reflection shows a map as a list of entries in any order.
inline const void* part_of_entry(const Handle& at, int entry, std::size_t part) {
  return value_of(at.reflection.GetRepeatedMessage(at.message, at.field, entry), *at.member.parts[part]);
}

inline bool has_lesser_key(const Handle& at, int first, int second) {
  const reflect::Type* type = at.member.parts[0]->value_type;
  const reflect::ConstRef a{type, part_of_entry(at, first, 0)};
  const reflect::ConstRef b{type, part_of_entry(at, second, 0)};
  if (type->kind == reflect::Kind::kString) return reflect::as<std::string>(a) < reflect::as<std::string>(b);
  if (!type->is_signed) return reflect::load(a) < reflect::load(b);
  return static_cast<std::int64_t>(reflect::load(a)) < static_cast<std::int64_t>(reflect::load(b));
}

// By ascending key. Of entries with one key the last counts, as it does for Protobuf.
inline std::vector<int> sorted_entries(const Handle& at) {
  std::vector<int> entries;
  for (int entry = size_of(at); entry-- > 0;) entries.push_back(entry);
  std::ranges::stable_sort(entries, [&](int a, int b) { return has_lesser_key(at, a, b); });
  entries.erase(std::unique(entries.begin(), entries.end(), [&](int a, int b) { return !has_lesser_key(at, a, b); }),
                entries.end());
  return entries;
}

inline void write_entry(const Handle& at, int index, reflect::WriteEntry write) {
  Message& entry = *at.reflection.MutableRepeatedMessage(&at.message, at.field, index);
  write(mutable_value_of(entry, *at.member.parts[0]), mutable_value_of(entry, *at.member.parts[1]));
}

inline void describe_map(reflect::Type& type) {
  type.kind = reflect::Kind::kOrdered;
  type.count = [](const void* packed) { return sorted_entries(Handle(packed)).size(); };
  type.reset = [](void* packed, std::size_t) {
    const Handle at(packed);
    at.reflection.ClearField(&at.message, at.field);
  };
  type.erase = [](void* packed, std::size_t index) {
    const Handle at(packed);
    const int erased = sorted_entries(at)[index];
    std::vector<int> same;
    for (int entry = erased; entry >= 0; --entry)
      if (!has_lesser_key(at, entry, erased) && !has_lesser_key(at, erased, entry)) same.push_back(entry);
    for (const int entry : same) remove_element(at, entry);
  };
  type.read_entries = [](const void* packed, reflect::ReadEntry visit) {
    const Handle at(packed);
    for (const int entry : sorted_entries(at)) visit(part_of_entry(at, entry, 0), part_of_entry(at, entry, 1));
  };
  type.rewrite_entries = [](void* packed, reflect::WriteEntry visit) {
    const Handle at(packed);
    for (const int entry : sorted_entries(at)) write_entry(at, entry, visit);
  };
  // Only a decoder reads the result, and it starts from an empty map and stops at the first key out of order.
  type.insert = [](void* packed, reflect::WriteEntry fill) {
    const Handle at(packed);
    const int added = size_of(at);
    put_default(at.message, at.field);
    write_entry(at, added, fill);
    return added == 0 || has_lesser_key(at, added - 1, added);
  };
}

}  // namespace parley::protobuf_detail
