#include "targets/mappings/value.hpp"

#include <algorithm>
#include <charconv>
#include <numeric>
#include <tuple>

namespace parley::mappings {
namespace {

using ValueKind = Value::Kind;

bool is_canonical_integer(std::string_view text) {
  if (text == "0") return true;
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() && text.front() != '0' && text.find_first_not_of("0123456789") == std::string_view::npos;
}

void sort_entries(Value& map, const support::Place& place) {
  std::vector<std::size_t> order(map.keys.size());
  std::iota(order.begin(), order.end(), 0);
  std::sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) { return map.keys[a] < map.keys[b]; });
  Value sorted{map.kind};
  for (const std::size_t at : order) {
    if (!sorted.keys.empty() && sorted.keys.back() == map.keys[at])
      place.fail("expected distinct keys, found twice " + to_json_text(map.keys[at]));
    sorted.keys.push_back(std::move(map.keys[at]));
    sorted.items.push_back(std::move(map.items[at]));
  }
  map = std::move(sorted);
}

Value read_elements(ValueKind kind, const support::Place& place) {
  Value value{kind};
  for (const support::Place& element : place.elements()) {
    if (kind != ValueKind::kMap) {
      value.items.push_back(read_itf_value(element));
      continue;
    }
    const std::vector<support::Place> entry = element.elements();
    if (entry.size() != 2) element.fail("expected a key and its value");
    value.keys.push_back(read_itf_value(entry[0]));
    value.items.push_back(read_itf_value(entry[1]));
  }
  if (kind == ValueKind::kMap) sort_entries(value, place);
  if (kind == ValueKind::kSet) {
    std::sort(value.items.begin(), value.items.end());
    value.items.erase(std::unique(value.items.begin(), value.items.end()), value.items.end());
  }
  return value;
}

Value read_special_form(const std::string& name, const support::Place& inner) {
  if (name == "#tup") return read_elements(ValueKind::kTuple, inner);
  if (name == "#set") return read_elements(ValueKind::kSet, inner);
  if (name == "#map") return read_elements(ValueKind::kMap, inner);
  if (name == "#unserializable") return {ValueKind::kOpaque, inner.text()};
  if (name != "#bigint") inner.fail("expected #bigint, #tup, #set, #map, #unserializable or the name of a field");
  if (!is_canonical_integer(inner.text())) inner.fail("expected a decimal integer without leading zeros");
  return {ValueKind::kInteger, inner.text()};
}

void append_quoted(const std::string& text, std::string& out) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::ranges::all_of(text, is_plain)) {
    out.append("\"").append(text).append("\"");
  } else {
    out += nlohmann::json(text).dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
  }
}

void append_integer(const std::string& text, Notation notation, std::string& out) {
  std::int32_t narrow = 0;
  if (notation == Notation::kItf) {
    out.append(R"({"#bigint":")").append(text).append("\"}");
  } else if (notation == Notation::kTlc &&
             std::from_chars(text.data(), text.data() + text.size(), narrow).ec != std::errc()) {
    append_quoted(text, out);
  } else {
    out += text;
  }
}

void append_items(const Value& value, Notation notation, std::string& out) {
  const bool is_record = value.kind == ValueKind::kRecord;
  out += is_record ? '{' : '[';
  for (std::size_t at = 0; at < value.items.size(); ++at) {
    if (at > 0) out += ',';
    if (value.kind == ValueKind::kMap) out += '[';
    if (!value.keys.empty()) {
      append_value(value.keys[at], notation, out);
      out += is_record ? ':' : ',';
    }
    append_value(value.items[at], notation, out);
    if (value.kind == ValueKind::kMap) out += ']';
  }
  out += is_record ? '}' : ']';
}

const char* special_form_of(ValueKind kind) {
  if (kind == ValueKind::kOpaque) return "#unserializable";
  if (kind == ValueKind::kTuple) return "#tup";
  if (kind == ValueKind::kSet) return "#set";
  return kind == ValueKind::kMap ? "#map" : nullptr;
}

}  // namespace

Value Value::variant(std::string_view tag, Value value) {
  Value whole;
  whole.add("tag", string(tag));
  whole.add("value", std::move(value));
  return whole;
}

void Value::add(std::string_view name, Value value) {
  keys.push_back(string(name));
  items.push_back(std::move(value));
}

const Value* Value::field(std::string_view name) const {
  for (std::size_t at = 0; at < keys.size() && kind == Kind::kRecord; ++at)
    if (keys[at].text == name) return &items[at];
  return nullptr;
}

const std::string* Value::tag() const {
  const Value* name = items.size() == 2 && field("value") != nullptr ? field("tag") : nullptr;
  return name != nullptr && name->kind == Kind::kString ? &name->text : nullptr;
}

bool operator<(const Value& a, const Value& b) {
  if (a.kind != b.kind) return a.kind < b.kind;
  if (a.kind == ValueKind::kInteger) {
    const bool is_negative = a.text.starts_with('-');
    if (is_negative != b.text.starts_with('-')) return is_negative;
    const std::string& low = is_negative ? b.text : a.text;
    const std::string& high = is_negative ? a.text : b.text;
    return low.size() != high.size() ? low.size() < high.size() : low < high;
  }
  if (a.text != b.text) return a.text < b.text;
  const bool by_keys = a.keys != b.keys;
  const std::vector<Value>& left = by_keys ? a.keys : a.items;
  const std::vector<Value>& right = by_keys ? b.keys : b.items;
  const auto [one, other] = std::mismatch(left.begin(), left.end(), right.begin(), right.end());
  return other != right.end() && (one == left.end() || *one < *other);
}

bool operator==(const Value& a, const Value& b) {
  return a.kind == b.kind && a.text == b.text && a.keys == b.keys && a.items == b.items;
}

Value read_itf_value(const support::Place& place) {
  const nlohmann::json& json = place.json();
  if (json.is_array()) return read_elements(ValueKind::kList, place);
  if (json.is_null() || json.is_number_float()) place.fail("expected a value of ITF, found " + json.dump());
  if (!json.is_object()) return value_of_json(json);
  Value record;
  for (const auto& [name, inner] : place.members()) {
    if (!name.starts_with('#')) {
      record.add(name, read_itf_value(inner));
    } else if (json.size() == 1) {
      return read_special_form(name, inner);
    } else {
      inner.fail("expected no other member beside " + name);
    }
  }
  return record;
}

Value value_of_json(const nlohmann::json& json) {
  if (json.is_null()) return Value::none();
  if (json.is_boolean()) return Value::flag(json.get<bool>());
  if (json.is_string()) return Value::string(json.get_ref<const std::string&>());
  if (json.is_number()) return {json.is_number_float() ? ValueKind::kString : ValueKind::kInteger, json.dump()};
  Value value{json.is_array() ? ValueKind::kList : ValueKind::kRecord};
  for (auto item = json.begin(); item != json.end(); ++item) {
    value.items.push_back(value_of_json(*item));
    if (json.is_array()) continue;
    value.keys.push_back(Value::string(item.key()));
    if (item.key().starts_with('#')) value.kind = ValueKind::kMap;  // ITF reserves such names
  }
  return value;
}

void append_value(const Value& value, Notation notation, std::string& out) {
  if (value.kind == ValueKind::kBool) return void(out += value.text);
  if (value.kind == ValueKind::kInteger) return append_integer(value.text, notation, out);
  const char* form = notation == Notation::kItf ? special_form_of(value.kind) : nullptr;
  if (form != nullptr) out.append("{\"").append(form).append("\":");
  if (value.kind < ValueKind::kList)
    append_quoted(value.text, out);
  else
    append_items(value, notation, out);
  if (form != nullptr) out += '}';
}

std::string to_json_text(const Value& value, Notation notation) {
  std::string out;
  append_value(value, notation, out);
  return out;
}

}  // namespace parley::mappings
