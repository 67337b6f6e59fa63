#include "checker/scenario/json_terms.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "checker/scenario/typed.hpp"

namespace parley::scenario {
namespace {

std::optional<Term> special_form(const std::string& name, const Term& inner) {
  if (name == "#bigint") return Term::word(inner.text);
  if (inner.shape != Term::Shape::kList) return std::nullopt;
  if (name == "#tup") return inner;
  if (name == "#set") return Term{Term::Shape::kBraces, "", inner.items};
  if (name != "#map") return std::nullopt;
  Term map{Term::Shape::kBraces};
  for (const Term& entry : inner.items) {
    if (entry.items.size() != 2) return std::nullopt;
    map.keys.push_back(entry.items[0]);
    map.items.push_back(entry.items[1]);
  }
  return map;
}

std::string json_quoted(const std::string& text) {
  return nlohmann::json(text).dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

bool needs_map_form(const Term& term) {
  return std::ranges::any_of(term.keys, [&](const Term& key) {
    return key.shape > Term::Shape::kString || (key.is_none() && key.optionals > 0) ||
           (term.sort == Term::Sort::kMap && key.text.starts_with('#'));
  });
}

}  // namespace

std::optional<Term> itf_meaning(const Term& object) {
  if (object.keys.empty() || object.keys.size() > 2 || !object.text.empty()) return std::nullopt;
  if (object.keys.size() == 1) return special_form(object.keys[0].text, object.items[0]);
  const Term* tag = object.field("tag");
  const Term* payload = object.field("value");
  if (tag == nullptr || payload == nullptr || tag->shape != Term::Shape::kString) return std::nullopt;
  if (tag->text == "Some") return *payload;
  if (tag->text == "None") return Term::word("null");
  const bool is_record =
      !payload->keys.empty() && !payload->keys[0].text.starts_with('#') &&
      (payload->keys.size() != 2 || payload->field("tag") == nullptr || payload->field("value") == nullptr);
  Term variant{Term::Shape::kBraces, tag->text};
  if (is_record) variant = {Term::Shape::kBraces, tag->text, payload->items, payload->keys};
  // An object may also stand for a map, which a pattern has as the variant's `value`.
  variant.keys.push_back(Term::word("value"));
  variant.items.push_back(*payload);
  return variant;
}

bool spells(const Term& key, const Term& pattern) {
  if (key.shape != Term::Shape::kString) return false;
  if (pattern.shape == Term::Shape::kTyped) return spells(key, lowered(pattern));
  return pattern.is_word(key.text) && (pattern.optionals == 0 || !pattern.is_none());
}

std::string json_of(const Term& term) {
  if (term.shape == Term::Shape::kTyped) return json_of(lowered(term));
  if (term.is_none()) {
    std::string text = "null";
    for (std::size_t level = 0; level < term.optionals; ++level)
      text = fmt::format(R"({{"tag":"Some","value":{}}})", text);
    return text;
  }
  if (term.shape == Term::Shape::kWord && nlohmann::json::accept(term.text)) return term.text;
  if (term.shape <= Term::Shape::kString) return json_quoted(term.text);
  std::vector<std::string> parts;
  parts.reserve(term.items.size());
  for (const Term& item : term.items) parts.push_back(json_of(item));
  if (term.keys.empty() && (term.shape == Term::Shape::kList || term.sort == Term::Sort::kSet || !parts.empty()))
    return fmt::format("[{}]", fmt::join(parts, ","));
  if (needs_map_form(term)) {
    for (std::size_t at = 0; at < parts.size(); ++at)
      parts[at] = fmt::format("[{},{}]", json_of(term.keys[at]), parts[at]);
    return fmt::format(R"({{"#map":[{}]}})", fmt::join(parts, ","));
  }
  const bool is_variant = !term.text.empty() && !term.is_exact();
  const bool is_wrapper =
      is_variant && term.sort != Term::Sort::kAlternative && parts.size() == 1 && term.keys[0].text == "value";
  for (std::size_t at = 0; at < parts.size() && !is_wrapper; ++at)
    parts[at] = fmt::format("{}:{}", json_quoted(term.keys[at].text), parts[at]);
  const std::string content = is_wrapper ? parts[0] : fmt::format("{{{}}}", fmt::join(parts, ","));
  return is_variant ? fmt::format(R"({{"tag":{},"value":{}}})", json_quoted(term.text), content) : content;
}

}  // namespace parley::scenario
