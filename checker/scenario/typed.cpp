#include "checker/scenario/typed.hpp"

#include <algorithm>
#include <utility>

#include "checker/scenario/json_terms.hpp"
#include "checker/scenario/pairing.hpp"

namespace parley::scenario {
namespace {

using Shape = Term::Shape;
using Sort = Term::Sort;

bool is_json_object(const Term& value) {
  return value.sort == Sort::kUnknown && has_record_form(value);
}

// The content of an object such as {"#set": [1]}.
const Term* sole_member(const Term& value, std::string_view name) {
  return is_json_object(value) && value.keys.size() == 1 ? value.field(name) : nullptr;
}

bool is_special_form(const Term& value) {
  return is_json_object(value) && value.keys.size() == 1 && itf_meaning(value).has_value();
}

const std::string* json_tag(const Term& value) {
  if (!is_json_object(value) || value.keys.size() != 2 || value.field("value") == nullptr) return nullptr;
  const Term* tag = value.field("tag");
  return tag != nullptr && tag->shape == Shape::kString ? &tag->text : nullptr;
}

const Term* json_payload(const Term& value, std::string_view tag) {
  const std::string* own = json_tag(value);
  return own != nullptr && *own == tag ? value.field("value") : nullptr;
}

// As Quint, Apalache and plain JSON write the lack of a payload.
bool is_json_unit(const Term* payload) {
  if (payload == nullptr) return false;
  if (const Term* tag = sole_member(*payload, "tag")) return tag->text == "UNIT";
  if (const Term* tuple = sole_member(*payload, "#tup")) payload = tuple;
  return payload->shape > Shape::kString ? payload->items.empty() : payload->is_none() || payload->text == "U_OF_UNIT";
}

bool is_absent(const Term& value) {
  return value.optionals == 0 && (value.is_none() || is_json_unit(json_payload(value, "None")));
}

bool is_struct_named(const Term& value, const std::string& name) {
  return value.shape == Shape::kBraces && value.sort != Sort::kMap && !name.empty() &&
         (value.text == name || value.alias == name);
}

bool typed_leaf_matches(const Term& pattern, const Term& value) {
  if (pattern.is_wildcard()) return true;
  if (pattern.is_none()) return is_absent(value);
  if (value.shape != Shape::kBraces || sole_member(value, "#bigint") != nullptr) return matches(pattern, value);
  if (pattern.shape == Shape::kWord && is_literal(pattern.text)) return false;
  if (!is_struct_named(value, pattern.text)) return is_json_unit(json_payload(value, pattern.text));
  return std::ranges::all_of(value.keys, [&](const Term& key) {
    return value.sort == Sort::kBody && (key.text == "msg_id" || key.text == "in_reply_to");
  });
}

bool typed_fields_match(const Term& record, const Term& value) {
  if (value.keys.size() != record.keys.size() && (record.keys.empty() || value.sort == Sort::kMap)) return false;
  for (std::size_t at = 0; at < record.keys.size(); ++at) {
    const Term name = lowered(record.keys[at]);
    const auto key = std::ranges::find_if(value.keys, [&](const Term& own) { return matches_typed(name, own); });
    if (key == value.keys.end() ||
        !matches_typed(record.items[at], *(value.items.begin() + (key - value.keys.begin()))))
      return false;
  }
  return true;
}

// Whether it is a struct, a map or an object, and no alternative of a variant.
bool has_untagged_entries(const Term& value) {
  return value.shape == Shape::kBraces && value.keys.size() == value.items.size() && value.sort != Sort::kSet &&
         value.sort < Sort::kAlternative && !is_special_form(value);
}

bool typed_list_matches(const Term& pattern, const Term& value) {
  const Term* tuple = sole_member(value, "#tup");
  const Term& list = tuple != nullptr ? *tuple : value;
  return list.shape == Shape::kList && std::ranges::equal(pattern.items, list.items, matches_typed);
}

bool typed_set_matches(const Term& pattern, const Term& value) {
  const Term* elements = sole_member(value, "#set");
  const Term& set = elements != nullptr ? *elements : value;
  return (set.shape == Shape::kList || set.sort == Sort::kSet || set.keys.size() < set.items.size()) &&
         can_pair_off(pattern.items.size(), set.items.size(), [&](std::size_t one, std::size_t other) {
           return matches_typed(pattern.items[one], set.items[other]);
         });
}

bool typed_map_matches(const Term& pattern, const Term& value) {
  if (std::optional<Term> map = sole_member(value, "#map") != nullptr ? itf_meaning(value) : std::nullopt) {
    map->sort = Sort::kMap;
    return typed_map_matches(pattern, *map);
  }
  return has_untagged_entries(value) &&
         can_pair_off(pattern.keys.size(), value.keys.size(), [&](std::size_t one, std::size_t other) {
           const Term& key = value.keys[other];
           return (matches_typed(pattern.keys[one], key) ||
                   (is_json_object(value) && spells(key, pattern.keys[one]))) &&
                  matches_typed(pattern.items[one], value.items[other]);
         });
}

// The code may hold x for Some(x), unless that would also be its None.
bool some_matches(const Term& inner, const Term& value) {
  if (value.optionals > 0) {
    Term content = value;
    --content.optionals;
    return matches_typed(inner, content);
  }
  if (const Term* payload = json_payload(value, kSome)) return matches_typed(inner, *payload);
  return !is_absent(value) && matches_typed(inner, value) && !lowered(inner).is_none();
}

bool variant_matches(const std::string& tag, const Term& inner, const Term& value) {
  if (const Term* payload = json_payload(value, tag)) return matches_typed(inner, *payload);
  if (!is_struct_named(value, tag)) return false;
  if (inner.shape == Shape::kTyped && inner.text == kTypedValue) return variant_matches(tag, inner.items[0], value);
  if (has_record_form(inner) && value.sort != Sort::kBoxed) return typed_fields_match(inner, value);
  const Term* payload = value.field("value");
  return payload != nullptr && matches_typed(inner, *payload);
}

bool typed_form_matches(const Term& pattern, const Term& value) {
  if (pattern.shape <= Shape::kString) return typed_leaf_matches(pattern, value);
  if (pattern.shape == Shape::kList) return typed_list_matches(pattern, value);
  if (has_record_form(pattern))
    return has_untagged_entries(value) && (json_tag(value) == nullptr || pattern.keys.size() == value.keys.size()) &&
           typed_fields_match(pattern, value);
  if (pattern.shape == Shape::kBraces) return matches(pattern, value);
  if (pattern.text == kTypedSet) return typed_set_matches(pattern, value);
  if (pattern.text == kTypedMap) return typed_map_matches(pattern, value);
  const Term& inner = pattern.items.at(0);
  if (pattern.text == kTypedValue) return matches_typed(inner, value);
  if (pattern.text == kLike) return matches(inner, value);
  return pattern.text == kSome ? some_matches(inner, value) : variant_matches(pattern.text, inner, value);
}

// REQUIRES: its parts are lowered.
Term without_parentheses(Term term) {
  term.shape = Shape::kBraces;
  if (term.text == kTypedSet || term.text == kTypedMap) {
    term.sort = term.text == kTypedSet ? Sort::kSet : Sort::kMap;
    term.text = term.keys.empty() ? "" : kExactly;
    return term;
  }
  Term& inner = term.items.at(0);
  if (term.text == kSome) {
    ++inner.optionals;
  } else if (term.text != kTypedValue && term.text != kLike) {
    if (inner.sort != Sort::kRecord || inner.optionals > 0) {
      term.sort = Sort::kBoxed;
      term.keys = {Term::word("value")};
      return term;
    }
    inner.sort = Sort::kAlternative;
    inner.text = term.text;
  }
  inner.signers.insert(inner.signers.end(), term.signers.begin(), term.signers.end());
  return std::move(inner);
}

void lower_in_place(Term& term, bool is_typed) {
  if (term.shape == Shape::kTyped) is_typed = term.text != kLike;
  if (term.shape == Shape::kBraces && !has_record_form(term)) is_typed = false;
  for (Term& key : term.keys) lower_in_place(key, is_typed);
  for (Term& item : term.items) lower_in_place(item, is_typed);
  if (term.shape == Shape::kTyped) {
    term = without_parentheses(std::move(term));
  } else if (is_typed && term.shape != Shape::kList) {
    term.sort = term.shape == Shape::kBraces ? Sort::kRecord : Sort::kLeaf;
  }
}

}  // namespace

Term typed_form(std::string_view name, Term inner) {
  Term term{Shape::kTyped, std::string(name)};
  term.items.push_back(std::move(inner));
  return term;
}

std::string expected_typed_form(const Term& term) {
  if (term.text == kTypedMap) return term.keys.size() == term.items.size() ? "" : "entries, as in itf.map(1: true)";
  if (term.text == kTypedSet) return term.keys.empty() ? "" : "elements, as in itf.set(1, 2)";
  if (term.text.starts_with("itf.") && term.text != kTypedValue && term.text != kLike)
    return "itf.value, itf.set, itf.map or itf.like in place of " + term.text;
  return term.items.size() == 1 && term.keys.empty() ? "" : "one value in the parentheses after " + term.text;
}

bool has_record_form(const Term& term) {
  return term.shape == Shape::kBraces && term.text.empty() && term.keys.size() == term.items.size();
}

bool matches_typed(const Term& pattern, const Term& value) {
  if (!pattern.signers.empty() && pattern.signers != value.signers) return false;
  if (typed_form_matches(pattern, value)) return true;
  // Skipping a wrapper must not lose the optional around it.
  return value.is_wrapper && matches_typed(pattern, value.items[0]) &&
         (value.optionals == 0 || !lowered(pattern).is_none());
}

Term lowered(Term term) {
  lower_in_place(term, false);
  return term;
}

}  // namespace parley::scenario
