#include "checker/scenario/term.hpp"

#include <algorithm>
#include <cctype>

namespace parley::scenario {
namespace {

std::string in_quotes(const std::string& text) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string out = "\"";
  for (const char character : text) {
    const auto byte = static_cast<unsigned char>(character);
    if (character == '"' || character == '\\') out += '\\';
    out += byte >= ' ' && byte <= '~' ? std::string{character}
                                      : std::string{'\\', 'x', kDigits[byte / 16], kDigits[byte % 16]};
  }
  return out + '"';
}

bool has_item(const Term& value, const Term* key, const Term& pattern) {
  for (std::size_t at = 0; at < value.items.size(); ++at)
    if ((key == nullptr || matches(*key, value.keys[at])) && matches(pattern, value.items[at])) return true;
  return false;
}

bool braces_match(const Term& pattern, const Term& value) {
  if (!pattern.text.empty() && pattern.text != value.text &&
      (!pattern.is_exact() || pattern.items.size() != value.items.size()))
    return false;
  if (pattern.items.empty()) return !value.text.empty() || value.items.empty();
  const bool is_set = pattern.keys.empty();
  if (is_set != value.keys.empty() || (is_set && pattern.items.size() != value.items.size())) return false;
  for (std::size_t at = 0; at < pattern.items.size(); ++at)
    if (!has_item(value, is_set ? nullptr : &pattern.keys[at], pattern.items[at])) return false;
  return true;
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

std::string format_term(const Term& term) {
  std::string out = term.shape == Term::Shape::kString ? in_quotes(term.text) : term.text;
  if (term.shape >= Term::Shape::kList && (out.empty() || !term.items.empty())) {
    out += term.shape == Term::Shape::kList ? '[' : '{';
    for (std::size_t at = 0; at < term.items.size(); ++at) {
      if (at > 0) out += ", ";
      if (!term.keys.empty()) out += format_term(term.keys[at]) + ": ";
      out += format_term(term.items[at]);
    }
    out += term.shape == Term::Shape::kList ? ']' : '}';
  }
  for (const std::uint32_t signer : term.signers) out += " signed by p" + std::to_string(signer);
  return out;
}

bool matches(const Term& pattern, const Term& value) {
  if (!pattern.signers.empty() && pattern.signers != value.signers) return false;
  if (!value.printed.empty() &&
      format_term({pattern.shape, pattern.text, pattern.items, pattern.keys}) == value.printed)
    return true;
  const bool is_leaf = value.shape <= Term::Shape::kString;
  if (pattern.shape <= Term::Shape::kString)
    return pattern.is_wildcard() || (pattern.text == value.text && (is_leaf || !value.text.empty()));
  if (pattern.shape == Term::Shape::kBraces) return !is_leaf && braces_match(pattern, value);
  return value.shape == Term::Shape::kList && std::ranges::equal(pattern.items, value.items, matches);
}

Term summary_of(const Term& value, std::size_t fields) {
  return summarize(value, fields);
}

}  // namespace parley::scenario
