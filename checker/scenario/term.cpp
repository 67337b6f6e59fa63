#include "checker/scenario/term.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>

#include "checker/scenario/json_terms.hpp"
#include "checker/scenario/pairing.hpp"
#include "checker/scenario/typed.hpp"

namespace parley::scenario {
namespace {

std::string in_quotes(const std::string& text) {
  std::string out = "\"";
  for (const char character : text) {
    const auto byte = static_cast<unsigned char>(character);
    if (character == '"' || character == '\\') out += '\\';
    out += byte >= ' ' && byte <= '~' ? std::string{character} : fmt::format("\\x{:02x}", byte);
  }
  return out + '"';
}

bool key_matches(const Term& pattern, const Term& key) {
  return matches(pattern, key) || spells(key, pattern);
}

bool has_entry(const Term& value, const Term& key, const Term& pattern) {
  for (std::size_t at = 0; at < value.items.size(); ++at)
    if (key_matches(key, value.keys[at]) && matches(pattern, value.items[at])) return true;
  return false;
}

bool set_matches(const Term& pattern, const Term& set) {
  return can_pair_off(pattern.items.size(), set.items.size(), [&](std::size_t one, std::size_t other) {
    return matches(pattern.items[one], set.items[other]);
  });
}

bool braces_match(const Term& pattern, const Term& value) {
  if (!pattern.text.empty() && pattern.text != value.text &&
      (!pattern.is_exact() || pattern.items.size() != value.items.size()))
    return false;
  if (pattern.items.empty()) return !value.text.empty() || value.items.empty();
  if (pattern.keys.empty() != value.keys.empty()) return false;
  if (pattern.keys.empty()) return set_matches(pattern, value);
  for (std::size_t at = 0; at < pattern.items.size(); ++at)
    if (!has_entry(value, pattern.keys[at], pattern.items[at])) return false;
  return true;
}

bool leaf_matches(const Term& pattern, const Term& value) {
  if (pattern.is_wildcard() || (pattern.is_word("none") && value.is_word("null"))) return true;
  if (pattern.text != value.text) return false;
  if (value.shape > Term::Shape::kString) return !value.text.empty();
  return pattern.shape == value.shape || !is_literal(value.text);
}

bool matches_as_written(const Term& pattern, const Term& value) {
  if (pattern.shape <= Term::Shape::kString) return leaf_matches(pattern, value);
  if (pattern.shape == Term::Shape::kBraces) return value.shape > Term::Shape::kString && braces_match(pattern, value);
  return value.shape == Term::Shape::kList && std::ranges::equal(pattern.items, value.items, matches);
}

// Longer words are digests, nonces or payloads, which say nothing to a reader and change with the code.
bool is_telling(const Term& term) {
  const bool is_number = !term.text.empty() && std::isdigit(static_cast<unsigned char>(term.text.front())) != 0;
  return term.shape <= Term::Shape::kString && term.text.size() <= (is_number ? 6U : 24U) &&
         !term.text.starts_with("0x");
}

Term summarize(const Term& value, std::size_t& fields) {
  if (value.shape != Term::Shape::kBraces || value.text.empty())
    return is_telling(value) ? Term{value.shape, value.text} : Term::word("_");
  Term summary{Term::Shape::kBraces, value.text};
  for (std::size_t at = 0; at < value.keys.size() && fields > 0; ++at) {
    Term part = summarize(value.items[at], fields);
    if (part.is_wildcard() || (part.shape == Term::Shape::kBraces && part.items.empty())) continue;
    fields -= part.items.empty() ? 1U : 0U;
    summary.keys.push_back(value.keys[at]);
    summary.items.push_back(std::move(part));
  }
  return summary;
}

}  // namespace

const Term* Term::field(std::string_view name) const {
  for (std::size_t at = 0; at < keys.size(); ++at)
    if (keys[at].text == name) return &items[at];
  return nullptr;
}

bool is_word_character(char character) {
  return std::isalnum(static_cast<unsigned char>(character)) != 0 ||
         std::string_view("_.+-").find(character) != std::string_view::npos;
}

bool starts_with_digest(std::string_view text) {
  constexpr std::size_t kLength = 9;
  return text.starts_with('#') && std::min(text.find_first_not_of("0123456789abcdef", 1), text.size()) == kLength;
}

bool is_literal(std::string_view text) {
  if (text == "true" || text == "false" || text == "null" || text == "none") return true;
  if (text.starts_with('-')) text.remove_prefix(1);
  return text.find_first_of("0123456789") == 0 && text.find_first_not_of("0123456789.eE+-") == std::string_view::npos;
}

std::string format_term(const Term& term) {
  std::string out = term.shape == Term::Shape::kString ? in_quotes(term.text) : term.text;
  for (std::size_t level = 0; level < term.optionals && term.is_none(); ++level) out.insert(0, "Some(").push_back(')');
  if (term.shape == Term::Shape::kTyped || (term.shape >= Term::Shape::kList && (out.empty() || !term.items.empty()))) {
    const char* brackets = term.shape == Term::Shape::kTyped ? "()" : term.shape == Term::Shape::kList ? "[]" : "{}";
    out += brackets[0];
    for (std::size_t at = 0; at < term.items.size(); ++at) {
      if (at > 0) out += ", ";
      if (!term.keys.empty()) out += format_term(term.keys[at]) + ": ";
      out += format_term(term.items[at]);
    }
    out += brackets[1];
  }
  for (const std::uint32_t signer : term.signers) out += " signed by p" + std::to_string(signer);
  return out;
}

bool matches(const Term& pattern, const Term& value) {
  if (pattern.shape == Term::Shape::kTyped) return matches_typed(pattern, value);
  if (!pattern.signers.empty() && pattern.signers != value.signers) return false;
  if (!value.printed.empty() &&
      format_term({pattern.shape, pattern.text, pattern.items, pattern.keys}) == value.printed)
    return true;
  if (matches_as_written(pattern, value)) return true;
  if (value.is_wrapper && matches(pattern, value.items[0])) return true;
  if (!value.alias.empty() && matches_as_written(pattern, {value.shape, value.alias, value.items, value.keys}))
    return true;
  const std::optional<Term> meant = itf_meaning(value);
  return meant && matches(pattern, *meant);
}

Term summary_of(const Term& value, std::size_t fields) {
  return summarize(value, fields);
}

}  // namespace parley::scenario
