// Derives the description (reflect/type.hpp) of a generated Protobuf message from its descriptor. Everything that
// interprets descriptions then works on it: the codec, printing, scenarios and the adversary's edits.
//
// The codec's form is canonical, which Protobuf's wire format is not: fields come in the order of the .proto file, and
// the entries of a map by ascending key.
#pragma once

#include <map>
#include <unordered_map>

#include "modules/protobuf/members.hpp"
#include "protocols/core/decodable.hpp"
#include "protocols/core/reflect/read.hpp"

namespace parley::protobuf_detail {

class Descriptions {
 public:
  // Written only while a program or module is loaded.
  static Descriptions& all() {
    static const auto descriptions = std::make_unique<Descriptions>();
    return *descriptions;
  }

  // The adversary copies values between fields whose type has one address. So `home`, where the result will lie,
  // becomes that address.
  reflect::Type describe_at(const reflect::Type* home, const google::protobuf::Descriptor* message) {
    const reflect::Type* made = type_of(message);
    for (Owned& owned : owned_) std::ranges::replace(owned.parts, made, home);
    messages_[message].type = home;
    return *made;
  }

 private:
  using Type = reflect::Type;

  struct Owned {
    Type type;
    std::vector<const Type*> parts;
    std::vector<std::string_view> names;
    std::vector<std::uint64_t> values;
    std::vector<reflect::FieldTag> tags;
  };
  struct Described {
    const Type* type = nullptr;
    std::vector<const Member*> members;
  };

  Owned& add_type(std::string_view name, std::vector<const Type*> parts = {}) {
    Owned& owned = owned_.emplace_back();
    owned.type.name = name;
    owned.type.size = sizeof(void*);
    owned.type.parts = owned.parts = std::move(parts);
    return owned;
  }

  static reflect::FieldTag tag_of(const Field* field) {
    const bool is_floating = field->cpp_type() == Field::CPPTYPE_FLOAT || field->cpp_type() == Field::CPPTYPE_DOUBLE;
    return {static_cast<std::uint32_t>(field->number()), is_floating, field->name()};
  }

  static std::unique_ptr<Message> make(const google::protobuf::Descriptor* message) {
    return std::unique_ptr<Message>(
        google::protobuf::MessageFactory::generated_factory()->GetPrototype(message)->New());
  }

  // What the codec would leave out must not tell two values apart.
  static const Member& member_at(const Message& message, std::size_t index) {
    if (index == 0 && !message.GetReflection()->GetUnknownFields(message).empty())
      throw EnvironmentError("a " + std::string(message.GetTypeName()) +
                             " has unknown fields; call DiscardUnknownFields() after parsing it");
    return *all().messages_.at(message.GetDescriptor()).members[index];
  }

  const Type* type_of(const google::protobuf::Descriptor* message) {
    Described& described = messages_[message];
    if (described.type != nullptr) return described.type;
    check(message->extension_range_count() == 0, std::string(message->full_name()) + " may have extensions");
    Owned& owned = add_type(message->name());
    described.type = &owned.type;
    for (int index = 0; index < message->field_count(); ++index) {
      const Field* field = message->field(index);
      const google::protobuf::OneofDescriptor* oneof = field->real_containing_oneof();
      if (oneof != nullptr && field->index_in_oneof() > 0) continue;
      Member& member = add_member(field);
      const Type* part = oneof != nullptr ? oneof_type(member) : field_type(member);
      owned.parts.push_back(part);
      owned.names.emplace_back(oneof != nullptr ? oneof->name() : field->name());
      owned.tags.push_back(oneof != nullptr ? reflect::FieldTag() : tag_of(field));
      described.members.push_back(&member);
    }
    owned.type.size = make(message)->SpaceUsedLong();
    owned.type.parts = owned.parts;
    owned.type.names = owned.names;
    owned.type.tags = owned.tags;
    owned.type.element_at = [](const void* whole, std::size_t index) -> const void* {
      const Member& member = member_at(message_at(whole), index);
      return member.number != 0 ? handle_of(message_at(whole), member) : value_of(message_at(whole), member);
    };
    owned.type.mutable_element_at = [](void* whole, std::size_t index) {
      const Member& member = member_at(message_at(whole), index);
      return member.number != 0 ? handle_of(message_at(whole), member) : mutable_value_of(message_at(whole), member);
    };
    return &owned.type;
  }

  Member& add_member(const Field* field) {
    check(members().size() < std::size_t{1} << (64 - kAddressBits), "the Protobuf messages have too many fields");
    const std::size_t number = members().size();
    Member& member = members().emplace_back(Member{field});
    if (field->is_repeated() || field->has_presence()) member.number = number;
    if (field->is_map()) return member;
    member.value_type = value_type(field);
    if (!field->is_repeated() && member.value_type->kind <= reflect::Kind::kEnum) member.offset = find_offset(field);
    return member;
  }

  // Reflection gives no address for a number, so this looks where a message changes with it.
  static std::size_t find_offset(const Field* field) {
    const std::unique_ptr<Message> message = make(field->containing_type());
    const auto* bytes = reinterpret_cast<const char*>(message.get());
    const std::size_t size = message->SpaceUsedLong();
    put_number(*message, field, first_value(field));
    const std::string before(bytes, size);
    put_number(*message, field, other_value(field));
    const auto offset = static_cast<std::size_t>(std::mismatch(before.begin(), before.end(), bytes).second - bytes);
    check(offset < size, "a Protobuf field does not lie in its message");
    return field->enum_type() == nullptr ? offset : offset - offset % sizeof(std::int32_t);
  }

  static std::int64_t other_value(const Field* field) {
    const google::protobuf::EnumDescriptor* enumeration = field->enum_type();
    if (enumeration == nullptr) return -1;
    for (int index = 1; index < enumeration->value_count(); ++index)
      if (enumeration->value(index)->number() != first_value(field)) return enumeration->value(index)->number();
    return first_value(field);
  }

  const Type* value_type(const Field* field) {
    switch (field->cpp_type()) {
      case Field::CPPTYPE_MESSAGE:
        return type_of(field->message_type());
      case Field::CPPTYPE_ENUM:
        return enum_type(field);
      case Field::CPPTYPE_STRING:
        return &reflect::Description<std::string>::kType;
      case Field::CPPTYPE_BOOL:
        return &reflect::Description<bool>::kType;
      case Field::CPPTYPE_INT32:
        return &reflect::Description<std::int32_t>::kType;
      case Field::CPPTYPE_INT64:
        return &reflect::Description<std::int64_t>::kType;
      case Field::CPPTYPE_UINT32:
      case Field::CPPTYPE_FLOAT:
        return &reflect::Description<std::uint32_t>::kType;
      default:
        return &reflect::Description<std::uint64_t>::kType;
    }
  }

  // An enumeration with one value is an empty struct.
  const Type* enum_type(const Field* field) {
    const google::protobuf::EnumDescriptor* enumeration = field->enum_type();
    const Type*& known = enumerations_[enumeration];
    if (known != nullptr) return known;
    if (other_value(field) == first_value(field)) return known = &add_type(enumeration->value(0)->name()).type;
    std::map<std::uint64_t, std::string_view> named;
    for (int index = 0; index < enumeration->value_count(); ++index)
      named.emplace(static_cast<std::uint64_t>(std::int64_t{enumeration->value(index)->number()}),
                    enumeration->value(index)->name());
    Owned& owned = add_type(enumeration->name());
    for (const auto& [value, name] : named) {
      owned.values.push_back(value);
      owned.names.push_back(name);
    }
    owned.type.kind = reflect::Kind::kEnum;
    owned.type.is_signed = true;
    owned.type.size = sizeof(std::int32_t);
    owned.type.names = owned.names;
    owned.type.values = owned.values;
    return known = &owned.type;
  }

  const Type* field_type(Member& member) {
    if (member.number == 0) return member.value_type;
    if (member.field->is_map()) {
      for (const int part : {0, 1}) member.parts.push_back(&add_member(member.field->message_type()->field(part)));
      Type& type = add_type("map", {member.parts[0]->value_type, member.parts[1]->value_type}).type;
      describe_map(type);
      return &type;
    }
    Type& type = add_type(member.field->is_repeated() ? "repeated" : "optional", {member.value_type}).type;
    member.field->is_repeated() ? describe_list(type) : describe_optional(type);
    return &type;
  }

  // An alternative is known by its type's name. So a field is wrapped in a struct of its own name, unless it is the
  // only one of its message type.
  const Type* oneof_type(Member& member) {
    const google::protobuf::OneofDescriptor* oneof = member.field->containing_oneof();
    for (int index = 0; index < oneof->field_count(); ++index) member.parts.push_back(&add_member(oneof->field(index)));
    std::vector<const Type*> alternatives{&add_type("none").type};
    for (const Member* part : member.parts) {
      if (part->field->message_type() != nullptr &&
          std::ranges::count(member.parts, part->value_type, &Member::value_type) == 1) {
        alternatives.push_back(part->value_type);
        continue;
      }
      Owned& wrapper = add_type(part->field->name(), {part->value_type});
      wrapper.type.names = wrapper.names = {"value"};
      wrapper.type.offsets = [](const void*, std::uint32_t* out) { *out = 0; };
      alternatives.push_back(&wrapper.type);
    }
    Owned& owned = add_type("oneof", std::move(alternatives));
    owned.tags.emplace_back();
    for (const Member* part : member.parts) owned.tags.push_back(tag_of(part->field));
    owned.type.tags = owned.tags;
    describe_oneof(owned.type);
    return &owned.type;
  }

  std::deque<Owned> owned_;
  std::unordered_map<const google::protobuf::Descriptor*, Described> messages_;
  std::map<const google::protobuf::EnumDescriptor*, const Type*> enumerations_;
};

// Protobuf lets a field hold a number that names no enumerator, but a real node would drop the message.
inline void check_enumerators(reflect::ConstRef value) {
  if (value.type->kind == reflect::Kind::kEnum && value.type->enumerator_name(reflect::load(value)).empty())
    decodable_detail::fail_enumerator(value);
  reflect::for_each_part(value, &check_enumerators);
}

}  // namespace parley::protobuf_detail

template <parley::walk_detail::IsProtobuf T>
struct parley::reflect::Description<T> {
  static const Type kType;
};
template <parley::walk_detail::IsProtobuf T>
const parley::reflect::Type parley::reflect::Description<T>::kType =
    parley::protobuf_detail::Descriptions::all().describe_at(&kType, T::descriptor());

template <parley::walk_detail::IsProtobuf T>
requires std::derived_from<T, google::protobuf::Message>
struct parley::walk_detail::ProtobufWalk<T> {
  template <class Visitor>
  static void visit(Visitor& visitor, const T& message) {
    if constexpr (std::is_same_v<Visitor, decodable_detail::Inspector>) {
      protobuf_detail::check_enumerators(reflect::const_ref(message));
    } else {
      reflect::read(visitor, reflect::const_ref(message));
    }
  }
};
