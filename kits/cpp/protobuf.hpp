// Lets Protobuf's generated classes be messages or parts of them, which the adversary alters field by field. It needs
// their reflection, so not the lite runtime. Include it before kit::serve.
#pragma once

#include <algorithm>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "values.hpp"

namespace parley::kit::detail::protobuf {

using google::protobuf::Descriptor;
using google::protobuf::Message;
using google::protobuf::Reflection;
using Field = google::protobuf::FieldDescriptor;

// Calls `use` with a value of the field's type and the four accessors of Reflection. An enum is its number.
template <class Use>
void with_scalar(const Field& field, Use use) {
  using R = Reflection;
  using Text = void (R::*)(Message*, const Field*, std::string) const;
  switch (field.cpp_type()) {
    case Field::CPPTYPE_INT32:
      return use(std::int32_t{}, &R::GetInt32, &R::GetRepeatedInt32, &R::SetInt32, &R::AddInt32);
    case Field::CPPTYPE_INT64:
      return use(std::int64_t{}, &R::GetInt64, &R::GetRepeatedInt64, &R::SetInt64, &R::AddInt64);
    case Field::CPPTYPE_UINT32:
      return use(std::uint32_t{}, &R::GetUInt32, &R::GetRepeatedUInt32, &R::SetUInt32, &R::AddUInt32);
    case Field::CPPTYPE_UINT64:
      return use(std::uint64_t{}, &R::GetUInt64, &R::GetRepeatedUInt64, &R::SetUInt64, &R::AddUInt64);
    case Field::CPPTYPE_DOUBLE:
      return use(double{}, &R::GetDouble, &R::GetRepeatedDouble, &R::SetDouble, &R::AddDouble);
    case Field::CPPTYPE_FLOAT:
      return use(float{}, &R::GetFloat, &R::GetRepeatedFloat, &R::SetFloat, &R::AddFloat);
    case Field::CPPTYPE_BOOL:
      return use(bool{}, &R::GetBool, &R::GetRepeatedBool, &R::SetBool, &R::AddBool);
    case Field::CPPTYPE_ENUM:
      return use(int{}, &R::GetEnumValue, &R::GetRepeatedEnumValue, &R::SetEnumValue, &R::AddEnumValue);
    default:
      return use(std::string(), &R::GetString, &R::GetRepeatedString, static_cast<Text>(&R::SetString),
                 static_cast<Text>(&R::AddString));
  }
}

inline bool is_optional(const Field& field) {
  return field.has_presence() && !field.is_required();
}

// `around` are the messages that contain this one.
inline std::size_t describe_message(const Descriptor& message, Types& types, std::vector<const Descriptor*> around) {
  Declared made{"struct", {}, std::string(message.name())};
  if (std::count(around.begin(), around.end(), &message) > 0)
    refuse(made.name + " contains itself, which is not supported");
  around.push_back(&message);
  for (int index = 0; index < message.field_count(); ++index) {
    const Field& field = *message.field(index);
    std::size_t part = 0;
    if (field.message_type() != nullptr) {
      part = describe_message(*field.message_type(), types, around);
    } else if (field.type() == Field::TYPE_BYTES) {
      part = declare<Bytes>(types);
    } else {
      with_scalar(field, [&](const auto& zero, auto...) { part = declare<std::decay_t<decltype(zero)>>(types); });
    }
    if (field.is_repeated() || is_optional(field))
      part = types.add({field.is_repeated() ? "list" : "optional", {part}});
    made.parts.push_back(part);
    made.names.emplace_back(field.name());
  }
  return types.add(std::move(made));
}

inline void write_message(std::string& out, const Message& message);

inline std::string element_of(const Message& message, const Field& field, int at) {
  const Reflection& access = *message.GetReflection();
  std::string out;
  if (field.message_type() != nullptr) {
    write_message(
        out, field.is_repeated() ? access.GetRepeatedMessage(message, &field, at) : access.GetMessage(message, &field));
    return out;
  }
  with_scalar(field, [&](const auto& zero, auto one, auto of_many, auto...) {
    put<std::decay_t<decltype(zero)>>(
        out, field.is_repeated() ? (access.*of_many)(message, &field, at) : (access.*one)(message, &field));
  });
  return out;
}

inline void write_message(std::string& out, const Message& message) {
  const Reflection& access = *message.GetReflection();
  for (int index = 0; index < message.GetDescriptor()->field_count(); ++index) {
    const Field& field = *message.GetDescriptor()->field(index);
    int count = field.is_repeated() ? access.FieldSize(message, &field) : 1;
    if (is_optional(field) && !access.HasField(message, &field)) count = 0;
    std::vector<std::string> elements;
    elements.reserve(static_cast<std::size_t>(count));
    for (int at = 0; at < count; ++at) elements.push_back(element_of(message, field, at));
    if (field.is_map()) std::sort(elements.begin(), elements.end());  // its order depends on addresses
    if (field.is_repeated() || is_optional(field)) put_number(out, elements.size());
    for (const std::string& element : elements) out += element;
  }
}

// Of several members of a oneof, the last one stays, as on the wire.
inline void read_message(Reader& in, Message& message) {
  const Reflection& access = *message.GetReflection();
  for (int index = 0; index < message.GetDescriptor()->field_count(); ++index) {
    const Field& field = *message.GetDescriptor()->field(index);
    const bool is_list = field.is_repeated();
    for (std::uint64_t left = is_list || is_optional(field) ? in.count() : 1; left > 0 && !in.has_failed; --left) {
      if (field.message_type() != nullptr) {
        read_message(in, *(is_list ? access.AddMessage(&message, &field) : access.MutableMessage(&message, &field)));
        continue;
      }
      with_scalar(field, [&](const auto& zero, auto /*one*/, auto /*of_many*/, auto set, auto add) {
        (access.*(is_list ? add : set))(&message, &field, take<std::decay_t<decltype(zero)>>(in));
      });
    }
  }
}

}  // namespace parley::kit::detail::protobuf

namespace parley::kit::detail {

// Protobuf's reflection locks more often on its first use.
template <std::derived_from<google::protobuf::Message> T>
struct Codec<T> {
  static std::size_t describe(Types& types) { return protobuf::describe_message(*T::descriptor(), types, {}); }
  static void write(std::string& out, const T& message) {
    const Quiet quiet;
    protobuf::write_message(out, message);
  }
  // The real parser has the last word, as on text that is no UTF-8.
  static void read(Reader& in, T& message) {
    const Quiet quiet;
    protobuf::read_message(in, message);
    in.has_failed |= !message.ParseFromString(message.SerializePartialAsString());
  }
};

}  // namespace parley::kit::detail
