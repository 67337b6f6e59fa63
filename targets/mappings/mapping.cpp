#include "targets/mappings/mapping.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>

#include "support/error.hpp"
#include "support/replace.hpp"
#include "support/text_file.hpp"

namespace parley::mappings {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

bool take_keyword(std::string_view& text, std::string_view keyword) {
  if (text.substr(0, text.find(' ')) != keyword) return false;
  text = support::trim(text.substr(keyword.size()));
  return true;
}

// Names in Quint may contain "::", which ends no qualifier.
std::size_t find_colon(std::string_view text) {
  std::string masked(text);
  replace_all(masked, "::", "__");
  return find_outside(masked, ":");
}

class MappingParser {
 public:
  explicit MappingParser(const std::string& file) : file_(file) {}

  ModelMapping parse(std::string_view text) {
    std::string declarations;
    for (number_ = 1; !text.empty(); ++number_) {
      std::string_view line = support::take_line(text);
      line = support::trim(line.substr(0, find_outside(line, "#")));
      if (!line.empty() && !read_own_line(line)) declarations += line;
      declarations += '\n';
    }
    mapping_.declarations = scenario::parse_scenario(declarations, file_);
    for (const scenario::Step& step : mapping_.declarations.steps)
      if (!step.is_declaration() && step.action != scenario::Action::kExpectProperty)
        mapping_.declarations.refuse(step, "expected a line `on ACTION` or `compare` before this one");
    if (mapping_.on.empty()) throw InputError(file_, "", "expected a line `on ACTION` for each action of the model");
    return std::move(mapping_);
  }

 private:
  [[noreturn]] void fail(std::string_view expected) const {
    throw InputError(file_, fmt::format("line {}", number_), fmt::format("expected {}", expected));
  }

  // False for a declaration of the scenario.
  bool read_own_line(std::string_view line) {
    if (take_keyword(line, "on")) {
      read_actions(line);
    } else if (take_keyword(line, "compare")) {
      if (!line.empty()) fail("the end of the line after compare");
      sections_ = {&mapping_.compare};
    } else if (take_keyword(line, "value")) {
      read_renaming(line);
    } else if (take_keyword(line, "action")) {
      if (!line.starts_with('$') || mapping_.action.number != 0) fail("one line such as: action $lastAction");
      mapping_.action = {number_, {}, std::string(line)};
    } else if (sections_.empty()) {
      return false;
    } else {
      const MappingLine read = read_template(line);
      for (std::vector<MappingLine>* section : sections_) section->push_back(read);
    }
    return true;
  }

  void read_actions(std::string_view names) {
    sections_.clear();
    for (std::size_t comma = 0; comma != kNowhere; names.remove_prefix(comma == kNowhere ? 0 : comma + 1)) {
      comma = names.find(',');
      const std::string name(support::trim(names.substr(0, comma)));
      if (name.empty() || name.find(' ') != kNowhere) fail("the names of actions, separated by commas");
      const auto [entry, is_new] = mapping_.on.try_emplace(name);
      if (!is_new) fail(fmt::format("one section for the action {}, found a second", name));
      sections_.push_back(&entry->second);
    }
  }

  void read_renaming(std::string_view line) {
    const std::size_t equals = find_outside(line, "=");
    const auto from = scenario::parse_term(line.substr(0, equals));
    const auto to = equals == kNowhere ? std::nullopt : scenario::parse_term(line.substr(equals + 1));
    if (!from || !to || from->shape > scenario::Term::Shape::kString)
      fail("a name or string of the model and its value in the code, as in: value Working = none");
    if (!mapping_.renamed.emplace(renaming_key(*from), *to).second) fail("one line for the value " + from->text);
  }

  MappingLine read_template(std::string_view line) const {
    constexpr std::size_t kMostQualifiers = 8;
    MappingLine read{number_, {}, {}};
    for (bool loops = false; (loops = take_keyword(line, "for")) || take_keyword(line, "if");) {
      const std::size_t colon = find_colon(line);
      if (colon == kNowhere) fail("a colon, and the step in the same line");
      if (read.qualifiers.size() == kMostQualifiers) fail(fmt::format("at most {} of for and if", kMostQualifiers));
      read.qualifiers.push_back(loops ? read_loop(line.substr(0, colon)) : read_condition(line.substr(0, colon)));
      line = support::trim(line.substr(colon + 1));
    }
    if (line.empty()) fail("a step or an expectation after the colon");
    read.text = line;
    return read;
  }

  Qualifier read_loop(std::string_view head) const {
    const std::string_view name = head.substr(0, head.find(' '));
    head = support::trim(head.substr(name.size()));
    const bool has_in = take_keyword(head, "in");
    const bool is_new = take_keyword(head, "new");
    if (!is_identifier(name) || !has_in || !head.starts_with('$')) fail("a loop such as: for n in $nodes");
    return {is_new ? Qualifier::Kind::kForNew : Qualifier::Kind::kFor, std::string(name), std::string(head)};
  }

  Qualifier read_condition(std::string_view head) const {
    const bool is_negated = take_keyword(head, "not");
    const std::size_t is = find_outside(head, " is ");
    const std::size_t at = std::min(is, find_outside(head, " in "));
    if (at == kNowhere) fail("a condition such as: if $role is Leader, or: if 0 in $up");
    return {at == is ? Qualifier::Kind::kIfIs : Qualifier::Kind::kIfIn, std::string(head.substr(0, at)),
            std::string(head.substr(at + 4)), is_negated};
  }

  const std::string& file_;
  ModelMapping mapping_;
  std::vector<std::vector<MappingLine>*> sections_;  // those that the next line belongs to
  std::size_t number_ = 0;
};

}  // namespace

ModelMapping parse_mapping(std::string_view text, const std::string& file) {
  std::string plain = support::normalize_text(std::string(text));
  for (const char* blank : {"\u00a0", "\t"}) replace_all(plain, blank, " ");
  return MappingParser(file).parse(plain);
}

std::string renaming_key(const scenario::Term& leaf) {
  const bool needs_quotes = leaf.text != "none" && leaf.text != "null" && scenario::is_literal(leaf.text);
  return needs_quotes ? format_term(leaf) : leaf.text;
}

std::size_t find_outside(std::string_view text, std::string_view wanted) {
  std::size_t depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char next = text[at];
    if (!is_quoted && depth == 0 && text.substr(at).starts_with(wanted)) return at;
    if (next == '"') is_quoted = !is_quoted;
    if (is_quoted) {
      at += next == '\\' ? 1 : 0;
    } else if (next == '[' || next == '{' || next == '(') {
      ++depth;
    } else if ((next == ']' || next == '}' || next == ')') && depth > 0) {
      --depth;
    }
  }
  return kNowhere;
}

bool is_identifier(std::string_view text) {
  return !text.empty() && std::isalpha(static_cast<unsigned char>(text.front())) != 0 &&
         std::ranges::all_of(text, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
}

}  // namespace parley::mappings
