// The values of specification languages, as the Informal Trace Format (ITF) of Apalache and Quint has them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "support/place.hpp"

namespace parley::mappings {

struct Value {
  enum class Kind : std::uint8_t { kBool, kInteger, kString, kOpaque, kList, kTuple, kSet, kMap, kRecord };

  Kind kind = Kind::kRecord;
  std::string text = {};  // of the first four kinds
  std::vector<Value> items = {};
  std::vector<Value> keys = {};  // of a map or record: one for each item

  static Value flag(bool value) { return {Kind::kBool, value ? "true" : "false"}; }
  static Value number(std::uint64_t value) { return {Kind::kInteger, std::to_string(value)}; }
  static Value string(std::string_view value) { return {Kind::kString, std::string(value)}; }
  // A variant is a record of a tag and a value.
  static Value variant(std::string_view tag, Value value);
  static Value none() { return variant("None", {Kind::kTuple}); }

  void add(std::string_view name, Value value);
  const Value* field(std::string_view name) const;
  // Null unless this is a variant.
  const std::string* tag() const;
};

// A total order, in which integers go by size.
bool operator<(const Value& a, const Value& b);
bool operator==(const Value& a, const Value& b);

// Sorts sets, maps and records, so that equal values compare equal. Throws InputError.
Value read_itf_value(const support::Place& place);

// Null becomes the variant None, and a fraction a string.
Value value_of_json(const nlohmann::json& json);

enum class Notation : std::uint8_t {
  kItf,
  kJson,  // sets and tuples are arrays, and a map is an array of pairs
  kTlc,   // the same, but an integer beyond 32 bits is a string, because TLC would cut it off silently
};

void append_value(const Value& value, Notation notation, std::string& out);
std::string to_json_text(const Value& value, Notation notation = Notation::kJson);

}  // namespace parley::mappings
