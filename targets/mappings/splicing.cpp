#include "targets/mappings/splicing.hpp"

#include "checker/scenario/typed.hpp"
#include "support/text_file.hpp"

namespace parley::mappings {
namespace {

using scenario::Term;

int open_brackets(std::string_view text) {
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char next = text[at];
    if (next == '"') is_quoted = !is_quoted;
    if (is_quoted && next == '\\') ++at;
    if (!is_quoted && (next == '[' || next == '{' || next == '(')) ++depth;
    if (!is_quoted && (next == ']' || next == '}' || next == ')')) --depth;
  }
  return depth;
}

std::string_view word_at_end(std::string_view text) {
  std::size_t start = text.size();
  while (start > 0 && scenario::is_word_character(text[start - 1])) --start;
  return text.substr(start);
}

bool is_process_word(std::string_view word) {
  return word.size() > 1 && word.front() == 'p' && word.find_first_not_of("0123456789", 1) == std::string_view::npos;
}

bool is_expectation_of(std::string_view what, std::string_view line) {
  for (const std::string_view word : {"expect ", "no "})
    if (line.starts_with(word)) line = support::trim(line.substr(word.size()));
  return line.starts_with(what);
}

// As in key$n and $kind{view: 1}.
bool is_part_of_name(std::string_view before, std::string_view after) {
  return !word_at_end(before).empty() || support::trim(after).starts_with('{') || after.starts_with('(') ||
         after.starts_with('$') || (!after.empty() && scenario::is_word_character(after.front()));
}

bool holds_string(const Value& value) {
  const std::string* tag = value.tag();
  return tag != nullptr && *tag == scenario::kSome ? holds_string(*value.field("value"))
                                                   : value.kind == Value::Kind::kString;
}

bool stays_plain(const Value& value, const Term& leaf, std::string_view before, std::string_view after) {
  if (is_part_of_name(before, after) || word_at_end(support::trim(before)) == "by") return true;
  const int depth = open_brackets(before);
  if (is_expectation_of("state ", before)) return depth == 0 && !after.empty();
  // In place of a whole message, timer or output, a string names its kind. An effect has it two brackets deep.
  if (depth > (is_expectation_of("effects ", before) ? 2 : 0) || leaf.is_none()) return false;
  return holds_string(value) || is_process_word(leaf.text) || scenario::is_literal(leaf.text);
}

Term marked_as_typed(Term term) {
  if (term.shape == Term::Shape::kTyped) return term;
  return typed_form(scenario::kTypedValue, std::move(term));
}

// As in Vote$fields.
Term fields_after_name(Term term) {
  if (term.shape == Term::Shape::kTyped && term.text == scenario::kSome) return fields_after_name(term.items[0]);
  if (!has_record_form(term)) return lowered(std::move(term));
  for (Term& item : term.items) item = marked_as_typed(std::move(item));
  return term;
}

}  // namespace

std::string spliced(const Value& value, const Renamings& renamed, std::string_view before, std::string_view after) {
  Term typed = typed_content_of(value, renamed);
  const Term plain = lowered(typed);
  if (plain.shape <= Term::Shape::kString) {
    if (stays_plain(value, plain, before, after)) return format_term(plain);
  } else if (const auto name = word_at_end(support::trim(before)); !name.empty() && !is_process_word(name)) {
    if (has_record_form(plain) && !is_expectation_of("unfulfilled", before))
      return format_term(fields_after_name(std::move(typed)));
  }
  return format_term(marked_as_typed(std::move(typed)));
}

}  // namespace parley::mappings
