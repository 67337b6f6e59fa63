#include "targets/mappings/patterns.hpp"

#include <stdexcept>

#include "checker/scenario/json_terms.hpp"
#include "checker/scenario/typed.hpp"
#include "targets/mappings/mapping.hpp"

namespace parley::mappings {
namespace {

using scenario::Term;

// Without quotes, a string can also stand for an enumerator, a kind of message or a process.
Term name_pattern(const std::string& text) {
  const bool is_word = is_identifier(text) && text != scenario::kExactly && !scenario::is_literal(text);
  return {is_word ? Term::Shape::kWord : Term::Shape::kString, text};
}

Term renamed_or(const std::string& text, const Renamings& renamed, const Term& otherwise) {
  const auto found = renamed.find(text);
  if (found == renamed.end()) return otherwise;
  return found->second.shape <= Term::Shape::kString ? found->second : typed_form(scenario::kLike, found->second);
}

// Quint's simulator writes an empty tuple. Apalache writes a string for TLA+, and a record for Quint.
bool is_unit(const Value& value) {
  if (value.items.empty())
    return value.kind == Value::Kind::kRecord || value.kind == Value::Kind::kTuple ||
           value == Value::string("U_OF_UNIT");
  const Value* tag = value.field("tag");
  return value.items.size() == 1 && tag != nullptr && *tag == Value::string("UNIT");
}

Term variant_pattern(const std::string& tag, const Value& payload, const Renamings& renamed) {
  if (tag == scenario::kSome) return typed_form(tag, typed_content_of(payload, renamed));
  if (is_unit(payload)) return renamed_or(tag, renamed, tag == "None" ? Term::word("none") : name_pattern(tag));
  const Term name = renamed_or(tag, renamed, name_pattern(tag));
  if (name.shape != Term::Shape::kWord) throw std::invalid_argument("expected a plain name for the variant " + tag);
  return typed_form(name.text, typed_content_of(payload, renamed));
}

}  // namespace

Term typed_content_of(const Value& value, const Renamings& renamed) {
  using enum Value::Kind;
  if (value.kind == kOpaque) throw std::invalid_argument("expected a value, but the trace has only " + value.text);
  if (value.kind < kList) {
    const Term leaf = value.kind == kString ? name_pattern(value.text) : Term::word(value.text);
    return renamed_or(renaming_key(leaf), renamed, leaf);
  }
  if (const std::string* tag = value.tag()) return variant_pattern(*tag, *value.field("value"), renamed);
  Term term{value.kind == kList || value.kind == kTuple ? Term::Shape::kList : Term::Shape::kBraces};
  if (value.kind == kMap || value.kind == kSet)
    term = {Term::Shape::kTyped, std::string(value.kind == kMap ? scenario::kTypedMap : scenario::kTypedSet)};
  for (const Value& key : value.keys)
    term.keys.push_back(value.kind == kMap ? typed_content_of(key, renamed) : name_pattern(key.text));
  for (const Value& item : value.items) term.items.push_back(typed_content_of(item, renamed));
  return term;
}

Term pattern_of(const Value& value, const Renamings& renamed) {
  return lowered(typed_content_of(value, renamed));
}

std::string json_setting(const Value& value, const Renamings& renamed) {
  return json_of(pattern_of(value, renamed));
}

Value as_processes(Value value) {
  if (value.kind == Value::Kind::kInteger && !value.text.starts_with('-')) return Value::string("p" + value.text);
  if (const std::string* tag = value.tag(); tag != nullptr && (*tag == "Some" || *tag == "None"))
    return *tag == "Some" ? Value::variant(*tag, as_processes(*value.field("value"))) : value;
  if (value.kind < Value::Kind::kList || value.kind == Value::Kind::kRecord)
    throw std::invalid_argument("expected the number of a process after p, found " + to_json_text(value));
  for (Value& part : value.kind == Value::Kind::kMap ? value.keys : value.items) part = as_processes(std::move(part));
  return value;
}

}  // namespace parley::mappings
