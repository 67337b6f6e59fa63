#include "models/finite/notation.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "support/json_text.hpp"

namespace parley::finite {
namespace {

// A record from JSON may have a field such as "0", which TLA+ can write only as a key.
Shape written_shape(const Spec& spec, Value function) {
  const auto is_name = [](Value key) {
    const auto is_letter = [](unsigned char byte) { return std::isalpha(byte) != 0; };
    const auto is_part = [](unsigned char byte) { return std::isalnum(byte) != 0 || byte == '_'; };
    return std::ranges::any_of(key->text, is_letter) && std::ranges::all_of(key->text, is_part);
  };
  const Shape shape = shape_of(spec, function);
  return shape == Shape::kRecord && !spec.is_quint && !std::ranges::all_of(function->keys, is_name) ? Shape::kMap
                                                                                                    : shape;
}

std::string function_text(const Spec& spec, Value function) {
  const Shape shape = written_shape(spec, function);
  std::vector<std::string> parts;
  for (Value key : function->keys) {
    const std::string item = to_text(spec, function->at(key));
    if (shape == Shape::kVariant) return item == "()" ? key->text : fmt::format("{}({})", key->text, item);
    std::string& part = parts.emplace_back();
    if (shape == Shape::kRecord) part = key->text + (spec.is_quint ? ": " : " |-> ");
    if (shape == Shape::kMap) part = to_text(spec, key) + (spec.is_quint ? " -> " : " :> ");
    part += item;
  }
  const std::string all = fmt::format("{}", fmt::join(parts, shape == Shape::kMap && !spec.is_quint ? " @@ " : ", "));
  if (shape == Shape::kRecord) return spec.is_quint ? "{" + all + "}" : "[" + all + "]";
  if (shape == Shape::kList) return spec.is_quint ? "[" + all + "]" : "<<" + all + ">>";
  return (shape == Shape::kMap && spec.is_quint ? "Map(" : "(") + all + ")";
}

nlohmann::json function_itf(const Spec& spec, Value function) {
  using nlohmann::json;
  const Shape shape = shape_of(spec, function);
  json all = shape == Shape::kRecord ? json::object() : json::array();
  for (Value key : function->keys) {
    const json item = to_itf(spec, function->at(key));
    if (shape == Shape::kVariant) return {{"tag", key->text}, {"value", item}};
    if (shape == Shape::kRecord)
      all[key->text] = item;
    else
      all.push_back(shape == Shape::kMap ? json::array({to_itf(spec, key), item}) : item);
  }
  if (shape == Shape::kMap || shape == Shape::kTuple) return {{shape == Shape::kMap ? "#map" : "#tup", all}};
  return all;
}

}  // namespace

Shape shape_of(const Spec& spec, Value function) {
  if (function->shape != Shape::kUntyped) return function->shape;
  if (function->is_sequence()) return Shape::kList;
  return spec.record_fields.contains(function->keys) ? Shape::kRecord : Shape::kMap;
}

Value record_of(Spec& spec, const std::vector<std::pair<std::string, Value>>& fields) {
  std::map<Value, Value> entries;
  for (const auto& [name, item] : fields) entries[spec.values.string(name)] = item;
  Value made = spec.values.function(Shape::kUntyped, {entries.begin(), entries.end()});
  spec.record_fields.insert(made->keys);
  return made;
}

Value tuple_of(Values& values, const std::vector<Value>& items, Shape shape) {
  std::vector<std::pair<Value, Value>> entries;
  entries.reserve(items.size());
  for (Value item : items) entries.emplace_back(values.integer(std::ssize(entries) + 1), item);
  return values.function(shape, entries);
}

Value record_of_state(Spec& spec, const std::vector<Value>& state) {
  std::vector<std::pair<std::string, Value>> fields;
  for (std::size_t at = 0; at < state.size(); ++at)
    if (const std::string& name = spec.symbols[spec.variables[at].now].name; !name.starts_with("TLC::"))
      fields.emplace_back(name, state[at]);
  return record_of(spec, fields);
}

std::string_view kind_text(Kind kind) {
  constexpr std::array kNames{"a model value", "a Boolean", "an integer", "a string", "a set", "a function"};
  return kNames.at(static_cast<std::size_t>(kind));
}

std::string to_text(const Spec& spec, Value value) {
  if (value->kind == Kind::kBoolean && spec.is_quint) return value->number != 0 ? "true" : "false";
  if (value->kind == Kind::kBoolean) return value->number != 0 ? "TRUE" : "FALSE";
  if (value->kind == Kind::kInteger) return std::to_string(value->number);
  if (value->kind == Kind::kString) return support::write_json(value->text);
  if (value->kind == Kind::kFunction) return function_text(spec, value);
  if (value->kind != Kind::kSet) return value->text;
  std::string all;
  for (Value element : value->keys) all.append(all.empty() ? "" : ", ").append(to_text(spec, element));
  return spec.is_quint ? "Set(" + all + ")" : "{" + all + "}";
}

std::string selector_text(const Spec& spec, Value function, Value key) {
  if (function->shape == Shape::kList) return fmt::format("[{}]", key->number - 1);
  if (function->shape == Shape::kTuple) return fmt::format("._{}", key->number);
  return written_shape(spec, function) == Shape::kRecord ? "." + key->text : "[" + to_text(spec, key) + "]";
}

nlohmann::json to_itf(const Spec& spec, Value value) {
  if (value->kind == Kind::kBoolean) return value->number != 0;
  if (value->kind == Kind::kInteger) return {{"#bigint", std::to_string(value->number)}};
  if (value->kind == Kind::kFunction) return function_itf(spec, value);
  if (value->kind != Kind::kSet) return value->text;
  nlohmann::json all = nlohmann::json::array();
  for (Value element : value->keys) all.push_back(to_itf(spec, element));
  return {{"#set", all}};
}

Value from_itf(Spec& spec, const nlohmann::json& written) {
  Values& values = spec.values;
  if (written.is_boolean()) return values.boolean(written.get<bool>());
  if (written.is_string()) return values.model_value_or_string(written.get<std::string>());
  if (written.is_primitive()) return values.integer(written.get<std::int64_t>());
  if (written.contains("#bigint"))
    return values.integer(nlohmann::json::parse(written.at("#bigint").get<std::string>()).get<std::int64_t>());
  std::map<Value, Value> entries;
  const auto function = [&](Shape shape) {
    return values.function(spec.is_quint ? shape : Shape::kUntyped, {entries.begin(), entries.end()});
  };
  if (written.contains("#map")) {
    for (const nlohmann::json& pair : written.at("#map"))
      entries[from_itf(spec, pair.at(0))] = from_itf(spec, pair.at(1));
    return function(Shape::kMap);
  }
  if (written.is_array() || written.contains("#set") || written.contains("#tup")) {
    std::vector<Value> items;
    for (const nlohmann::json& item : written.is_array() ? written : written.front())
      items.push_back(from_itf(spec, item));
    if (written.contains("#set")) return values.set(items);
    for (Value item : items) entries.emplace(values.integer(std::ssize(entries) + 1), item);
    return function(written.is_array() ? Shape::kList : Shape::kTuple);
  }
  for (const auto& [key, item] : written.items()) entries[values.string(key)] = from_itf(spec, item);
  Value record = function(Shape::kRecord);
  if (written.size() == 2 && written.contains("tag") && written.contains("value") &&
      !spec.record_fields.contains(record->keys))
    return values.function(Shape::kVariant, {{entries[values.string("tag")], entries[values.string("value")]}});
  spec.record_fields.insert(record->keys);
  return record;
}

}  // namespace parley::finite
