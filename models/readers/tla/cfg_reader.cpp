#include "models/readers/tla/cfg_reader.hpp"

#include <charconv>

#include "models/readers/ta_expression.hpp"
#include "models/readers/tla/tla_lexer.hpp"

namespace parley {
namespace {

// In the singular; empty if the word is no keyword.
std::string keyword_of(std::string_view word) {
  if (word == "PROPERTIES") return "PROPERTY";
  for (const char* single : {"SPECIFICATION", "INIT", "NEXT", "CHECK_DEADLOCK", "SYMMETRY", "VIEW", "ALIAS", "PROPERTY",
                             "_POSSIBLE", "_PERIODIC"})
    if (word == single) return single;
  if (word.ends_with('S')) word.remove_suffix(1);
  for (const char* list : {"CONSTANT", "INVARIANT", "CONSTRAINT", "ACTION_CONSTRAINT", "POSTCONDITION"})
    if (word == list) return list;
  return "";
}

class CfgReader {
 public:
  CfgReader(std::string_view text, std::string_view file) : cursor_(tokenize_tla_config(text, file), file) {}

  std::vector<CfgEntry> read() {
    std::vector<CfgEntry> entries;
    while (cursor_.peek().kind != TokenKind::kEnd) {
      const std::string keyword = keyword_of(cursor_.peek().text);
      if (keyword.empty()) cursor_.fail_expected("a keyword such as CONSTANT, SPECIFICATION or INVARIANT");
      cursor_.take();
      const bool is_flag = keyword == "CHECK_DEADLOCK";
      if (is_flag && !cursor_.at("TRUE") && !cursor_.at("FALSE")) cursor_.fail_expected("TRUE or FALSE");
      while (at_name()) {
        CfgEntry& entry = entries.emplace_back(CfgEntry{keyword, cursor_.peek(), read_name()});
        if (keyword == "CONSTANT") read_constant(entry);
        if (is_flag) break;
      }
    }
    return entries;
  }

 private:
  bool at_name() const {
    return cursor_.peek().kind == TokenKind::kIdentifier && keyword_of(cursor_.peek().text).empty();
  }

  std::string read_name() {
    std::string name(cursor_.expect_identifier("a name").text);
    while (cursor_.accept("!")) name.append("!").append(cursor_.expect_identifier("a name").text);
    return name;
  }

  void read_constant(CfgEntry& entry) {
    const bool is_value = cursor_.accept("=");
    if (!is_value && !(cursor_.accept("<") && cursor_.accept("-"))) cursor_.fail_expected("'=' or '<-'");
    if (cursor_.accept("[")) {
      entry.module = cursor_.expect_identifier("a module").text;
      cursor_.expect("]");
    }
    if (is_value)
      entry.value = read_value(0);
    else
      entry.replacement = read_name();
  }

  CfgValue read_value(int depth) {
    using enum CfgValue::Form;
    if (depth == 2000) cursor_.fail_expected("sets that nest at most 2,000 deep");
    if (cursor_.at("TRUE") || cursor_.at("FALSE")) return {kBoolean, cursor_.take().text == "TRUE"};
    if (at_name()) return {kName, 0, cursor_.take().text};
    if (cursor_.peek().kind == TokenKind::kString) {
      const std::string_view quoted = cursor_.take().text;
      return {kString, 0, quoted.substr(1, quoted.size() - 2)};
    }
    CfgValue set{kSet};
    if (cursor_.accept("{")) {
      while (!cursor_.accept("}")) {
        if (!set.elements.empty()) cursor_.expect(",");
        set.elements.push_back(read_value(depth + 1));
      }
      return set;
    }
    const Token start = cursor_.peek();
    const std::int64_t first = read_number();
    if (!cursor_.accept("..")) return {kNumber, first};
    for (std::int64_t number = read_number(); number >= first; --number) {  // TLC itself has no ranges
      if (set.elements.size() == 100'000) cursor_.fail(start, "expected a range of at most 100,000 numbers");
      set.elements.push_back({kNumber, number});
    }
    return set;
  }

  std::int64_t read_number() {
    const std::int64_t sign = cursor_.accept("-") ? -1 : 1;
    const std::string_view digits = cursor_.peek().text;
    std::int64_t number = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc())
      cursor_.fail_expected("a number of at most 64 bits, a string, a name or a set");
    cursor_.take();
    return sign * number;
  }

  TaCursor cursor_;
};

}  // namespace

std::vector<CfgEntry> read_cfg(std::string_view text, std::string_view file) {
  return CfgReader(text, file).read();
}

}  // namespace parley
