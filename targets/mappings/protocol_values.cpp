#include "targets/mappings/protocol_values.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "protocols/core/reflect/access.hpp"
#include "protocols/core/reflect/numbers.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "targets/foreign/process.hpp"

namespace parley::mappings {
namespace {

using reflect::ConstRef;

Value hex_value(std::span<const std::uint8_t> bytes) {
  return Value::string(fmt::format("0x{:02x}", fmt::join(bytes, "")));
}

// JSON has no way to write other bytes than UTF-8.
Value text_value(const std::string& text) try {
  if (std::ranges::any_of(text, [](char c) { return (c & 0x80) != 0; })) nlohmann::json(text).dump();
  return Value::string(text);
} catch (const nlohmann::json::type_error&) {
  return hex_value(std::vector<std::uint8_t>(text.begin(), text.end()));
}

Value parsed_value(const std::string& text) try {
  return value_of_json(text.empty() ? nlohmann::json() : support::parse_json(text, ""));
} catch (const InputError&) {
  return text_value(text);
}

Value scalar_value(ConstRef value) {
  const reflect::Type& type = *value.type;
  const std::uint64_t raw = reflect::load(value);
  if (type.kind == reflect::Kind::kBool) return Value::flag(raw != 0);
  std::string digits = reflect::number_text(raw, type);
  if (&type == &reflect::float_type()) return Value::string(digits);
  if (type.kind != reflect::Kind::kEnum) return {Value::Kind::kInteger, std::move(digits)};
  const std::string_view name = type.enumerator_name(raw);
  return Value::string(name.empty() ? digits : name);
}

std::string_view tag_of(const reflect::Type& type) {
  return type.kind == reflect::Kind::kSigned ? tag_of(*type.parts[0]) : type.name;
}

// Two alternatives may have one name, as Vote and Signed<Vote> do. The later one gets its index.
Value variant_value(ConstRef value) {
  const std::span<const reflect::Type* const> parts = value.type->parts;
  const std::size_t index = value.type->count(value.data);
  std::string tag(tag_of(*parts[index]));
  if (std::ranges::any_of(parts.first(index), [&](const reflect::Type* part) { return tag_of(*part) == tag; }))
    tag += fmt::format("_{}", index);
  return Value::variant(tag, value_of(reflect::active_alternative(value)));
}

Value composite_value(ConstRef value) {
  const reflect::Type& type = *value.type;
  const bool is_map = type.kind == reflect::Kind::kOrdered && type.parts.size() == 2;
  Value whole{Value::Kind::kList};
  reflect::for_each_part(value, [&](ConstRef part) {
    (is_map && whole.keys.size() == whole.items.size() ? whole.keys : whole.items).push_back(value_of(part));
  });
  switch (type.kind) {
    case reflect::Kind::kOptional:
      return whole.items.empty() ? Value::none() : Value::variant("Some", std::move(whole.items[0]));
    case reflect::Kind::kSigned:
      whole.items.pop_back();
      whole.keys = {Value::string("statement"), Value::string("signer")};
      whole.kind = Value::Kind::kRecord;
      break;
    case reflect::Kind::kStruct:
      for (const std::string_view name : type.names) whole.keys.push_back(Value::string(name));
      whole.kind = Value::Kind::kRecord;
      break;
    case reflect::Kind::kOrdered:
      whole.kind = is_map ? Value::Kind::kMap : Value::Kind::kSet;
      break;
    default:
      if (type.kind == reflect::Kind::kPair) whole.kind = Value::Kind::kTuple;
  }
  return whole;
}

template <class T>
const T* foreign_value(const reflect::Value& erased) {
  return *erased.ops().identity == typeid(T) ? &erased.as<T>() : nullptr;
}

Value erased_value(const reflect::Value& erased) {
  if (const auto* state = foreign_value<foreign::State>(erased))
    if (const auto* node = std::get_if<foreign::Node>(state)) return parsed_value(node->state);
  const auto* durable = foreign_value<foreign::Durable>(erased);
  if (durable == nullptr) return value_of(erased.ref());
  Value storage{Value::Kind::kMap};
  for (const auto& [key, text] : durable->storage) storage.add(key, parsed_value(text));
  if (std::ranges::none_of(storage.keys, [](const Value& key) { return key.text.starts_with('#'); }))
    storage.kind = Value::Kind::kRecord;
  return storage;
}

}  // namespace

Value value_of(ConstRef value) {
  const reflect::Type& type = *value.type;
  if (type.kind <= reflect::Kind::kProcess) return scalar_value(value);
  if (type.kind == reflect::Kind::kString) return text_value(reflect::as<std::string>(value));
  if (type.kind == reflect::Kind::kBytes) return hex_value(reflect::as<std::vector<std::uint8_t>>(value));
  if (type.kind == reflect::Kind::kVariant) return variant_value(value);
  if (type.kind == reflect::Kind::kErased) return erased_value(reflect::as<reflect::Value>(value));
  if (type.kind == reflect::Kind::kArray && type.capacity > 0 && type.parts[0]->name == "unsigned char")
    return hex_value({static_cast<const std::uint8_t*>(type.elements(value.data)), type.capacity});
  if (type.kind != reflect::Kind::kProcessSet) return composite_value(value);
  Value members{Value::Kind::kSet};
  reflect::as<ProcessSet>(value).for_each([&](ProcessId id) { members.items.push_back(Value::number(id.value)); });
  return members;
}

Value tagged_value_of(ConstRef value) {
  if (value.type->kind == reflect::Kind::kErased) {
    const auto& erased = reflect::as<reflect::Value>(value);
    const auto* message = foreign_value<foreign::Message>(erased);
    if (message == nullptr) return tagged_value_of(erased.ref());
    const Value body = parsed_value(message->body);
    const Value* type = body.field("type");
    return Value::variant(type == nullptr ? "" : type->text, body);
  }
  if (value.type->kind == reflect::Kind::kVariant) return variant_value(value);
  return Value::variant(tag_of(*value.type), value_of(value));
}

}  // namespace parley::mappings
