// Values and patterns as a scenario writes them, such as Vote{view: 2, path: [p0, p1]} signed by p1.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace parley::scenario {

inline constexpr std::string_view kExactly = "exactly";

struct Term {
  enum class Shape : std::uint8_t { kWord, kString, kList, kBraces, kTyped };  // the last has parentheses
  // What the ordinary notation does not show, and only typed patterns ask about.
  enum class Sort : std::uint8_t {
    kUnknown,
    kLeaf,
    kSet,
    kMap,
    kRecord,
    kAlternative,  // a struct in a variant; this and the following sorts have a tag
    kBoxed,        // a variant whose payload stands in the field `value`
    kBody,         // a JSON message
  };

  Shape shape = Shape::kWord;
  std::string text = {};  // of braces: the name before them, if any
  std::vector<Term> items = {};
  std::vector<Term> keys = {};              // one for each item, or none
  std::vector<std::uint32_t> signers = {};  // the innermost first
  std::string printed = {};                 // of bytes and digests: the word that explanations show instead
  std::string alias = {};                   // of Vote_2, the second of a variant's namesakes: Vote
  bool is_wrapper = false;                  // an inner struct of one field, for which explanations may show that field
  Sort sort = Sort::kUnknown;
  std::uint8_t optionals = 0;  // how many hold this value

  static Term word(std::string_view text) { return {Shape::kWord, std::string(text)}; }
  bool is_word(std::string_view wanted) const { return shape == Shape::kWord && text == wanted; }
  bool is_wildcard() const { return is_word("_"); }
  bool is_none() const { return is_word("none") || is_word("null"); }
  // As in exactly{1: true}: a pattern that leaves out no entry.
  bool is_exact() const { return shape == Shape::kBraces && text == kExactly; }
  const Term* field(std::string_view name) const;
};

bool is_word_character(char character);
// As in #1f2e3d4c, which stands for a long value in an explanation.
bool starts_with_digest(std::string_view text);
// Whether the text, without quotes, is a number, a truth value or the absence of a value.
bool is_literal(std::string_view text);

std::string format_term(const Term& term);

// A pattern may leave out fields, entries of a map, signers and the name of a struct. A set also matches a list of the
// same elements, since JSON has no sets. A name needs no quotes, but a literal differs from the string that spells it.
bool matches(const Term& pattern, const Term& value);

// A short pattern that matches `value`: its kind and up to `fields` small fields.
Term summary_of(const Term& value, std::size_t fields = 4);

}  // namespace parley::scenario
